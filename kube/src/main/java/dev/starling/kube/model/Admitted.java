package dev.starling.kube.model;

import dev.starling.election.ServiceIp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Service whose IPs have passed the checks that layer 2 and BGP share.
 *
 * @param unique whether a partition without a quorum stays silent
 * @param kept null unless the Service is in {@link ModelRules#kept}; {@code pool} then has ranges
 *     only if a current pool has the IPs
 */
public record Admitted(
    KubeService service,
    List<ServiceIp> ips,
    Pools.Pool pool,
    boolean unique,
    @Nullable AdvertisedPool kept) {}
