package dev.starling.kube.deadnode.avoid;

import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * Asks the daemon to probe the host of a node once. {@link SilentHosts} issues it, and gets it back
 * with the result. By comparing the two, it ignores a late result from before the node's speaker
 * returned or its address changed.
 */
public record HostProbe(String node, List<ServiceIp> addresses, long sentNanos) {}
