package dev.starling.core.connections.balance;

import dev.starling.core.health.serviceprobe.ServiceProbes;
import dev.starling.core.ownership.placement.LocalRank;
import dev.starling.core.step.Feedback;
import dev.starling.core.step.StepContext;
import java.util.List;

/**
 * What the other parts know about a node's fitness for a <i>share</i>, its part of a balanced IP's
 * new flows.
 *
 * <p>Suppose that n2's application fails its checks, or n2 crashes again and again. The election
 * would not give n2 an IP, and for the same reasons it must get no flows. So the shares are judged
 * from the same sources as the owners, which this record hands to {@link Balancing}. See {@code
 * ServiceProbeSimTest.aNodeThatFailsGetsNoShareEvenForAMoment} and {@code
 * aHostInACrashLoopWaitsForItsShare}.
 *
 * @param rank this node's health and other demotions
 * @param probes the tests of this node's services and rules
 */
public record Admission(LocalRank rank, ServiceProbes probes, StepContext step) {
  /** Whether the node waits out a delay after repeated failures, for this service or for all. */
  boolean isDamped(String node, String service) {
    for (Feedback.Delayed each : step.feedback().failbackDelays()) {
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
        step.feedback().failbackDelays());
  }
}
