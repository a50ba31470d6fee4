package dev.starling.core.ownership.damping;

import dev.starling.core.step.time.Instants;

/**
 * Counts the recent failures of a node, or of one service on it, and decides how long it must be
 * fit before it takes IPs back.
 *
 * <p>Suppose that n1 has a loose cable. Each return would take its IPs back, and each failure would
 * cost the clients another failover. After the first failure n1 returns at once. After the second
 * it must be fit for 5 s, and that time doubles up to 5 minutes. Ten quiet minutes clear the count.
 * FailbackBackoffTest has the times.
 */
final class FailbackBackoff {
  static final int FAILURES_MAX = 255;
  static final long FIRST_DELAY_MILLIS = 5_000;
  static final long DELAY_MILLIS_MAX = 300_000;

  /** The failures are forgotten this long after a return. */
  static final long FORGET_MILLIS = 600_000;

  private int failures;
  private boolean waiting;

  /** While waiting, the end of the delay, or never while unfit. Otherwise, when to forget. */
  private long dueNanos = Instants.NEVER;

  /** Returns the delay after so many failures: 0, 5 s, 10 s, 20 s and so on. */
  static long delayMillis(int failures) {
    return failures < 2 ? 0 : Instants.doubled(FIRST_DELAY_MILLIS, failures - 2, DELAY_MILLIS_MAX);
  }

  /** Counts a failure, unless the last one still lasts. */
  void fail() {
    if (!waiting || dueNanos != Instants.NEVER) {
      restore(failures + 1, true, 0);
    }
  }

  /** Takes a count from a peer. {@code waits} is false if its delay has been served. */
  void restore(int count, boolean waits, long nowNanos) {
    failures = Math.min(count, FAILURES_MAX);
    waiting = waits && failures > 0;
    dueNanos = waiting || failures == 0 ? Instants.NEVER : Instants.after(nowNanos, FORGET_MILLIS);
  }

  /** Starts the delay of the present count again. */
  void restartDelay() {
    restore(failures, true, 0);
  }

  void clear() {
    restore(0, false, 0);
  }

  /** Advances the time. The delay must pass without a moment of unfitness, and ends in no pause. */
  void update(boolean fit, boolean paused, long nowNanos) {
    if (waiting) {
      long end = Instants.earlier(dueNanos, Instants.after(nowNanos, delayMillis(failures)));
      dueNanos = fit ? end : Instants.NEVER;
    }
    if (Instants.hasCome(dueNanos, nowNanos) && !(paused && isDamped())) {
      restore(waiting ? failures : 0, false, nowNanos);
    }
  }

  int failures() {
    return failures;
  }

  /** Whether it has not been fit for its delay, which may be 0, since the last failure. */
  boolean isWaiting() {
    return waiting;
  }

  /** Whether it must leave IPs with their owners. */
  boolean isDamped() {
    return waiting && delayMillis(failures) > 0;
  }

  /** Returns when {@link #update} changes the state by time alone. */
  long deadlineNanos() {
    return dueNanos;
  }
}
