package dev.starling.core.connections.pathtest;

import dev.starling.core.connections.requests.PathProbe;
import dev.starling.core.connections.requests.PathProbe.Reach;
import dev.starling.core.step.time.Instants;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the forwarding path to one peer is probed, and when its probes amount to a result.
 *
 * <p>Suppose that n2 reloads its firewall or dies, and n1's probe is lost. If one miss counted, n1
 * would warn that moves to n2 break connections, and n2 would lose its part of the new flows, for a
 * fault that does not exist. So a failure needs four misses in a row, a second apart, while one
 * pass suffices. A stall or a change of the view <i>excuses</i> the misses so far, but only a few
 * times, or a starved peer would hide a real fault. See {@code
 * PathSimTest.noRestartStallDeathOrFirewallReloadRaisesAProblem} and {@code
 * aPeerThatStallsEverySecondHidesNoFault}.
 *
 * <p>A good path is probed again after a minute, and a failed one after 10 s, so that its repair
 * shows soon.
 */
final class PathState {
  /** Three seconds of misses outlast the reload of a firewall, and the eviction of a dead peer. */
  private static final int MISSES = 4;

  /** A starved machine has an excuse each second, which must not hide a fault for good. */
  private static final int EXCUSED_MAX = 6;

  private static final long RETRY_NANOS = 1_000_000_000L;
  private static final long REPAIR_NANOS = 10_000_000_000L;
  private static final long DRAIN_NANOS = 5_000_000_000L;
  private static final long REPEAT_NANOS = 60_000_000_000L;

  /** Null if the path cannot be probed. */
  @Nullable PathProbe probe;

  /** Why it cannot; null if it can. */
  @Nullable String obstacle;

  /** Null before the first result. */
  @Nullable Reach result;

  long dueNanos = Instants.NEVER;

  /** Whether a check before a move waits for this path's next result. */
  boolean awaited;

  private Reach last = Reach.PASSED;
  private int misses;
  private int excused;

  /** Follows the peer. A result does not outlast the peer's speaker or the two gateways. */
  void setProbe(PathProbe next, long nowNanos) {
    PathProbe before = probe;
    if (before == null
        || next.token() != before.token()
        || !next.peer().equals(before.peer())
        || !next.own().equals(before.own())) {
      forgetResult();
      dueNanos = nowNanos;
    }
    probe = next;
    obstacle = null;
  }

  /** Stops probing a path that cannot be tested. */
  void setObstacle(String why) {
    forgetResult();
    dueNanos = Instants.NEVER;
    probe = null;
    obstacle = why;
    awaited = false;
  }

  private void forgetResult() {
    result = null;
    misses = 0;
    excused = 0;
  }

  /**
   * A check before a move wants a new result. Retries keep their pace, so that four misses still
   * span three seconds.
   */
  void demand(long nowNanos) {
    if (probe != null) {
      awaited = true;
      dueNanos = misses > 0 && misses < MISSES ? dueNanos : nowNanos;
    }
  }

  /** Connections depend on this path now, so a new fault must show soon. */
  void hurry(long nowNanos) {
    if (probe != null) {
      dueNanos = Instants.earlier(dueNanos, nowNanos + DRAIN_NANOS);
    }
  }

  /** Something else may explain the misses so far. */
  void excuse() {
    if (misses < MISSES && excused < EXCUSED_MAX) {
      excused += misses;
      misses = 0;
    }
  }

  /** Takes the outcome of a probe, which answers a check only if it was sent {@code afterCheck}. */
  void probed(Reach reach, boolean afterCheck, long nowNanos) {
    misses = reach == Reach.PASSED ? 0 : reach.isFault() == last.isFault() ? misses + 1 : 1;
    misses = Math.min(misses, MISSES);
    last = reach;
    if (misses > 0 && misses < MISSES) {
      dueNanos = nowNanos + RETRY_NANOS;
      return;
    }
    result = reach;
    excused = 0;
    awaited &= !afterCheck;
    dueNanos = nowNanos + (awaited ? 0 : misses == 0 ? REPEAT_NANOS : REPAIR_NANOS);
  }
}
