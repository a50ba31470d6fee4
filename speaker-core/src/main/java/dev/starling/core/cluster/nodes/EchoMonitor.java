package dev.starling.core.cluster.nodes;

import dev.starling.core.Effect;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;

/**
 * Probes the kernel of a restarting peer by ICMP echo, which crosses routers.
 *
 * <p>While n1's speaker restarts, n1 keeps its IPs as long as its host runs. n2 usually checks that
 * by ARP, but if a provider routes the IPs, the two may share no segment. Without the echoes n2
 * would miss a power cut of n1, and the IPs would be dead until the restart grace ends. {@code
 * ProviderSimTest.echoFindsAHostThatDiesInItsRestartGrace} shows that.
 *
 * <p>The monitor counts requests and not time, so a pause of this speaker is no silence of the
 * host.
 */
final class EchoMonitor {
  private static final long INTERVAL_NANOS = 50_000_000L;

  /** Half a second on top of the timeout, because a routed path loses packets in bursts. */
  private static final int SPARE_MISSES = 10;

  private long dueNanos = Instants.NEVER;
  private int unanswered;

  void enable(boolean on, long nowNanos) {
    if (on == (dueNanos == Instants.NEVER)) {
      dueNanos = on ? nowNanos : Instants.NEVER;
      unanswered = 0;
    }
  }

  void resetMisses() {
    unanswered = 0;
  }

  void probe(String node, long nowNanos, StepEffects out) {
    if (Instants.hasCome(dueNanos, nowNanos)) {
      unanswered++;
      dueNanos = nowNanos + INTERVAL_NANOS;
      out.frame(new Effect.PingHost(node));
    }
  }

  boolean isSilent(long timeoutNanos) {
    return unanswered > timeoutNanos / INTERVAL_NANOS + SPARE_MISSES;
  }

  boolean hasMissed(long nowNanos) {
    return unanswered > 0 && Instants.hasCome(dueNanos, nowNanos);
  }

  boolean isInDoubt() {
    return unanswered > 1;
  }

  long deadlineNanos() {
    return dueNanos;
  }
}
