package dev.starling.speaker.core.division;

import dev.starling.speaker.core.damping.FailbackDelay;
import dev.starling.speaker.core.placement.LocalRank;
import dev.starling.speaker.core.probe.ServiceProbes;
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
