package dev.starling.membership.jgroups;

import dev.starling.membership.Alarm;
import java.util.concurrent.locks.LockSupport;

/**
 * Publishes the end of this speaker's lease ({@link
 * dev.starling.membership.detect.Detector#leaseUntilNanos}) to all threads. Only one thread at a
 * time may move it. A new view restores a lost lease only after the event loop has acted on that
 * view. Otherwise a node that was just cut off would answer for its old IPs.
 */
final class PublishedLease {
  /** After a pause of the process, the detector needs a moment to read the waiting renewals. */
  private static final long READING_NANOS = 2_000_000;

  /** Apart from the detector's thread, so that a hung detector delays no release. */
  private final AlarmThread expiry = new AlarmThread();

  private volatile long untilNanos;

  PublishedLease(long untilNanos) {
    this.untilNanos = untilNanos;
  }

  /** Runs {@code expired} whenever the lease runs out. A renewal wakes no thread. */
  void watch(Alarm alarm, Runnable expired) {
    expiry.start(
        "lease",
        alarm,
        () -> {
          LockSupport.parkNanos(READING_NANOS);
          expired.run();
        });
  }

  /** Ends the lease for good. */
  void end(long nowNanos) {
    untilNanos = nowNanos;
    expiry.stop();
  }

  boolean isValid(long nowNanos) {
    long endNanos = untilNanos;
    return endNanos == Long.MAX_VALUE || endNanos - nowNanos > 0;
  }

  long untilNanos() {
    return untilNanos;
  }

  /** Moves the end, and returns whether that has shortened a valid lease. */
  boolean moveTo(long nextNanos, long nowNanos) {
    long beforeNanos = untilNanos;
    if (nextNanos == Long.MAX_VALUE || nextNanos - nowNanos > 0) {
      untilNanos = nextNanos;
      expiry.set(nextNanos);
    } else if (beforeNanos == Long.MAX_VALUE || nextNanos - beforeNanos < 0) {
      // An expired lease never ends later: a reader may compare it with an earlier time than ours.
      untilNanos = nextNanos;
    }
    if (nextNanos == Long.MAX_VALUE) {
      return false;
    }
    if (beforeNanos == Long.MAX_VALUE) {
      return true;
    }
    return beforeNanos - nowNanos > 0 && nextNanos - beforeNanos < 0;
  }
}
