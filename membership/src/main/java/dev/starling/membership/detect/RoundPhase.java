package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import dev.starling.membership.ObserverRings;

/**
 * Keeps this member's round midway between those of its peers. Routine heartbeats that cross on the
 * wire would each wait a whole interval, and rounds that are spread evenly find a crash soonest.
 *
 * <p>The idea is DESYNC (Degesys, Rose, Patel, Nagpal 2007).
 */
final class RoundPhase {
  /** A round moves by at most this part of the interval. */
  private static final int STEP_DIVISOR = 40;

  private final long intervalNanos;
  private long draws;

  RoundPhase(MemberId self, DetectorSettings settings) {
    intervalNanos = settings.intervalNanos();
    draws = self.node() ^ self.incarnation();
  }

  /** Returns the time of the round after the one that was due at {@code dueNanos}. */
  long next(ObservedMember[] subjects, long dueNanos, long nowNanos) {
    long aheadNanos = Long.MAX_VALUE;
    long behindNanos = Long.MAX_VALUE;
    for (ObservedMember subject : subjects) {
      BatchedExchange batched = subject.batched;
      if (batched != null && nowNanos - batched.arrivedNanos < 2 * intervalNanos) {
        long offsetNanos = Math.floorMod(batched.arrivedNanos - dueNanos, intervalNanos);
        aheadNanos = Math.min(aheadNanos, offsetNanos);
        behindNanos = Math.min(behindNanos, intervalNanos - offsetNanos);
      }
    }
    if (aheadNanos == Long.MAX_VALUE || nowNanos - dueNanos > intervalNanos / 2) {
      return nowNanos + intervalNanos;
    }
    // Members in the same phase see the same, so only unequal steps part them.
    long stepNanos = Math.floorMod(ObserverRings.mix(++draws), 1 + intervalNanos / STEP_DIVISOR);
    return dueNanos
        + intervalNanos
        + Math.clamp((aheadNanos - behindNanos) / 8, -stepNanos, stepNanos);
  }
}
