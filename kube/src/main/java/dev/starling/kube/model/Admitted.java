package dev.starling.kube.model;

import dev.starling.election.ServiceIp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Service that may have its IPs: a pool contains them, they are usable, and no older Service
 * claims them alone. The {@link Resolver} lists these before it looks at endpoints and
 * advertisements.
 *
 * <p>The planners for BGP, connections and ping start from this list, and not from the Services
 * that are announced on layer 2. They would otherwise miss a Service that only BGP announces, or
 * one whose last Pod is terminating while its connections still drain.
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
