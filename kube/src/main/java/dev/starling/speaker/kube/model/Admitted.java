package dev.starling.speaker.kube.model;

import dev.starling.election.ServiceIp;
import java.util.List;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * A Service that may have its IPs, however they are announced.
 *
 * @param unique whether a side without a quorum stays silent
 */
@Internal
public record Admitted(KubeService service, List<ServiceIp> ips, Pools.Pool pool, boolean unique) {}
