package dev.starling.core.announce.bgp;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.Map;

/** Measures for each IP how long a condition has held in consecutive passes. */
final class Timing {
  private Map<ServiceIp, Long> sinceNanos = Map.of();
  private Map<ServiceIp, Long> thisPass = new HashMap<>();
  private long deadlineNanos = Instants.NEVER;
  private long passDeadlineNanos = Instants.NEVER;

  /**
   * Records that the condition holds in this pass, and returns how much of {@code nanos} it must
   * still hold: 0 once it has held that long.
   */
  long countDown(ServiceIp ip, long nanos, long nowNanos) {
    if (nanos == 0) {
      return 0;
    }
    long since = sinceNanos.getOrDefault(ip, nowNanos);
    thisPass.put(ip, since);
    boolean lasted = nowNanos - since >= nanos;
    passDeadlineNanos =
        lasted ? passDeadlineNanos : Instants.earlier(passDeadlineNanos, since + nanos);
    return lasted ? 0 : nanos - (nowNanos - since);
  }

  /** Ends a pass, and forgets the IPs that it did not ask about. */
  void finish() {
    sinceNanos = thisPass;
    thisPass = new HashMap<>();
    deadlineNanos = passDeadlineNanos;
    passDeadlineNanos = Instants.NEVER;
  }

  /** Returns when an answer of the last pass changes by time alone. */
  long deadlineNanos() {
    return deadlineNanos;
  }
}
