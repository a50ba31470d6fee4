package dev.starling.speaker.jvm;

/**
 * Converts the kernel's timestamps, which use the wall clock, to the monotonic clock. An arrival
 * may be dated too late, but never too early. NTP slews both clocks alike, so their offset changes
 * only in a step.
 */
final class ArrivalClock {
  /** A smaller change of the offset is taken for noise, and is added to each arrival. */
  static final long NOISE_NANOS = 200_000;

  private long offsetNanos;
  private long nowNanos;
  private boolean stepped = true;
  private int emptied;

  /** Takes both clocks after a batch was received. The wall clock must be read first. */
  void read(long wallNanos, long monotonicNanos) {
    nowNanos = monotonicNanos;
    if (Math.abs(wallNanos - monotonicNanos - offsetNanos) > NOISE_NANOS / 2) {
      offsetNanos = wallNanos - monotonicNanos;
      stepped = true;
      emptied = 0;
    }
  }

  /** The batch has emptied the socket. A step may have followed it, so the next one must too. */
  void emptied() {
    stepped = stepped && ++emptied < 2;
  }

  long arrivalNanos(long stampNanos) {
    long nanos = stampNanos - offsetNanos + NOISE_NANOS;
    return stepped || nanos - nowNanos > 0 ? nowNanos : nanos;
  }
}
