package dev.starling.membership.jgroups;

/**
 * Publishes the end of this speaker's lease ({@link
 * dev.starling.membership.detect.Detector#permitUntilNanos}) to all threads. Only one thread at a
 * time may move it. A new view restores a lost lease only after the event loop has acted on that
 * view. Otherwise a node that was just cut off would answer for its old IPs.
 */
final class PublishedLease {
  private volatile long untilNanos;

  PublishedLease(long untilNanos) {
    this.untilNanos = untilNanos;
  }

  long untilNanos() {
    return untilNanos;
  }

  /** Moves the end, and returns whether that has shortened a valid lease. */
  boolean moveTo(long nextNanos, long nowNanos) {
    long beforeNanos = untilNanos;
    untilNanos = nextNanos;
    if (nextNanos == Long.MAX_VALUE) {
      return false;
    }
    if (beforeNanos == Long.MAX_VALUE) {
      return true;
    }
    return beforeNanos - nowNanos > 0 && nextNanos - beforeNanos < 0;
  }
}
