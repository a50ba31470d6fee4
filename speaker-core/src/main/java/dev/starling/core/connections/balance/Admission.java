package dev.starling.core.connections.balance;

import dev.starling.core.health.serviceprobe.ServiceProbes;
import dev.starling.core.ownership.damping.FailbackDelay;
import dev.starling.core.ownership.placement.LocalRank;
import java.util.List;
import java.util.function.Supplier;

/**
 * What decides whether a node gets a share.
 *
 * @param delays returns the failback delays of all members
 */
public record Admission(
    LocalRank rank, ServiceProbes probes, Supplier<List<FailbackDelay>> delays) {

  boolean isDamped(String node, String service) {
    for (FailbackDelay each : delays.get()) {
      if (each.node().equals(node)
          && (each.service().isEmpty() || each.service().equals(service))) {
        return true;
      }
    }
    return false;
  }

  /** Returns a value that is equal while no decision can change. */
  Object state() {
    return List.of(
        rank.revision(),
        probes.isProving(),
        probes.awaitsDataPlane(),
        probes.dataPlane().keepsNewFlows(),
        delays.get());
  }
}
