package dev.starling.speaker.jvm;

import java.util.function.LongSupplier;

/**
 * Tests whether this process can get a whole core. It detects other processes and a hypervisor, but
 * not a container limit above a fifth of a core.
 */
final class SpareCore {
  /** Several slices of the kernel's scheduler. */
  private static final long TRIAL_NANOS = 20_000_000;

  /** A longer gap between two clock readings means that the thread was preempted. */
  private static final long GAP_NANOS = 100_000;

  private SpareCore() {}

  /** Spins for up to 20 ms; true if the thread was preempted for at most a third of that time. */
  static boolean isThere(LongSupplier clock) {
    long beganNanos = clock.getAsLong();
    long lastNanos = beganNanos;
    long lostNanos = 0;
    while (lastNanos - beganNanos < TRIAL_NANOS && lostNanos <= TRIAL_NANOS / 3) {
      long nowNanos = clock.getAsLong();
      lostNanos += nowNanos - lastNanos > GAP_NANOS ? nowNanos - lastNanos : 0;
      lastNanos = nowNanos;
    }
    return lostNanos <= TRIAL_NANOS / 3;
  }
}
