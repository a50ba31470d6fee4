package dev.starling.speaker.jvm;

/**
 * Decides how long the warm-up pauses between two of its steps. A step takes about a millisecond,
 * so a long one shows that the kernel has taken the core away: for other processes, for a
 * hypervisor, or because a CPU limit is used up. A limit stops all threads, so the warm-up then
 * stays well below it.
 */
final class WarmUpPace {
  private static final long INTERRUPTED_NANOS = 30_000_000;

  /** Keeps the warm-up and the compiler near 2 % of a core. */
  static final long PAUSE_NANOS = 50_000_000;

  /** Each interruption quadruples this time, because only full speed can test for a spare core. */
  private long slowNanos = 1_000_000_000;

  private long slowUntilNanos;
  private boolean slow;

  /** Returns the pause after a step that ran from {@code beganNanos} to {@code nowNanos}. */
  long pauseNanos(long beganNanos, long nowNanos) {
    if (nowNanos - beganNanos >= INTERRUPTED_NANOS) {
      slow = true;
      slowUntilNanos = nowNanos + slowNanos;
      slowNanos = Math.min(4 * slowNanos, 64_000_000_000L);
    }
    slow &= slowUntilNanos - nowNanos > 0;
    return slow ? PAUSE_NANOS : 0;
  }
}
