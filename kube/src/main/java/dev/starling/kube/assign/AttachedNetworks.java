package dev.starling.kube.assign;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;

/**
 * Asks the networks that this node is attached to whether an address is in use. The daemon
 * implements it, because this module sends no frames.
 *
 * <p>A pool may include an address that a printer already has. The allocator probes an IP before it
 * assigns it, or the Service and the printer would compete for their clients.
 */
@FunctionalInterface
public interface AttachedNetworks {
  /** Returns the host that answers for each address in use. It blocks for a bounded time. */
  Map<ServiceIp, String> probe(List<ServiceIp> ips);
}
