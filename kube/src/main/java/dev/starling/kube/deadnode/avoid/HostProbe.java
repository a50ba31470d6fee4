package dev.starling.kube.deadnode.avoid;

import dev.starling.election.ServiceIp;
import java.util.List;

/** Asks the driver of {@link SilentHosts} to probe the host of a node once. */
public record HostProbe(String node, List<ServiceIp> addresses, long sentNanos) {}
