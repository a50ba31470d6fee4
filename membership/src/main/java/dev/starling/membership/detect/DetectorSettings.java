package dev.starling.membership.detect;

import java.time.Duration;

/**
 * The detector's timing. It must be equal on all members, because a member computes its lease from
 * the timeout that its observers use.
 *
 * @param intervalNanos between two heartbeats to one subject. Shorter: steadier leases, more
 *     datagrams
 * @param timeoutNanos of silence until an observer sends an alert. Shorter: faster failover, more
 *     false suspicions on busy nodes
 * @param marginNanos how long before the earliest possible alert a lease ends
 * @param observers the most observers that a member has
 * @param verifyNanos how long a member may take to reply after a crash hint
 * @param lateNanos how long an acknowledgement may take before the subject's port is probed.
 *     Shorter: a crash is found sooner, and busy members get more probes
 */
public record DetectorSettings(
    long intervalNanos,
    long timeoutNanos,
    long marginNanos,
    int observers,
    long verifyNanos,
    long lateNanos) {
  /** Refuses settings under which a lease could not stay valid. */
  public DetectorSettings {
    if (intervalNanos <= 0 || marginNanos < 0 || verifyNanos <= 0 || lateNanos <= 0) {
      throw new IllegalArgumentException("intervals are positive");
    }
    if (timeoutNanos - marginNanos < 3 * intervalNanos) {
      throw new IllegalArgumentException("timeout minus margin must be at least three intervals");
    }
    if (observers < 1) {
      throw new IllegalArgumentException("at least one observer");
    }
  }

  /** Interval 50 ms, timeout 200 ms, margin 20 ms, four observers, verify 12 ms, late 4 ms. */
  public static DetectorSettings standard() {
    return of(Duration.ofMillis(50), Duration.ofMillis(200), 4);
  }

  /** Returns settings whose margin is a tenth of the timeout. */
  public static DetectorSettings of(Duration interval, Duration timeout, int observers) {
    return new DetectorSettings(
        interval.toNanos(),
        timeout.toNanos(),
        timeout.toNanos() / 10,
        observers,
        Duration.ofMillis(12).toNanos(),
        Duration.ofMillis(4).toNanos());
  }

  /**
   * The shortest round trip that means congestion. It exceeds the one interval for which an
   * acknowledgement may normally wait.
   */
  long congestedNanos() {
    return Math.max(2 * intervalNanos, timeoutNanos / 2);
  }
}
