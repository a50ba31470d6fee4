package dev.starling.speaker.kube.model.rules;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.kube.model.KubeService;
import java.util.List;

/**
 * A Service that may have its IPs, however they are announced.
 *
 * @param unique whether a side without a quorum stays silent
 */
public record Admitted(KubeService service, List<ServiceIp> ips, Pools.Pool pool, boolean unique) {}
