package dev.starling.speaker.kube.model;

import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * A Service whose IPs have passed the checks that layer 2 and BGP share.
 *
 * @param unique whether a partition without a quorum stays silent
 */
public record Admitted(KubeService service, List<ServiceIp> ips, Pools.Pool pool, boolean unique) {}
