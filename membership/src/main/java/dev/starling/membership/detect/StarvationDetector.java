package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Detects CPU starvation: of this member when its timers often fire late, and of peers by their own
 * report. The failure timeout is longer for a starved member, and for a silence during which this
 * member was late itself. Otherwise each false suspicion would add load and cause the next one.
 *
 * <p>The idea is Lifeguard's local health (Dadgar, Phillips, Currey 2018, section III).
 */
final class StarvationDetector {
  /** The factor by which starvation extends the timeout. */
  static final int TIMEOUTS = 4;

  /** This many late ticks mean starvation. A single pause of the process may cause one or two. */
  private static final int LATE_TICKS = 3;

  /** The late ticks must fall within this time. Starvation ends this long after the last one. */
  private static final long WINDOW_NANOS = 10_000_000_000L;

  /** How long a silent peer's starvation flag is kept, because the peer may return. */
  private static final long REMEMBERED_NANOS = 60_000_000_000L;

  private final long thresholdNanos;
  private final long[] lateTicks = new long[LATE_TICKS];
  private long counted;
  private boolean starved;
  private final SortedMap<MemberId, Long> starvedPeers = new TreeMap<>();

  StarvationDetector(DetectorSettings settings) {
    thresholdNanos = settings.timeoutNanos() / 4;
  }

  /** Records a tick that ran {@code lateNanos} after it was due. */
  void ticked(long lateNanos, long nowNanos) {
    if (!starvedPeers.isEmpty()) {
      starvedPeers.values().removeIf(heardNanos -> nowNanos - heardNanos > REMEMBERED_NANOS);
    }
    if (lateNanos >= thresholdNanos) {
      lateTicks[(int) (counted % LATE_TICKS)] = nowNanos;
      counted++;
      starved |=
          counted >= LATE_TICKS && isRecent(lateTicks[(int) (counted % LATE_TICKS)], nowNanos);
    } else if (starved) {
      starved = isRecent(lateTicks[(int) ((counted - 1) % LATE_TICKS)], nowNanos);
    }
  }

  private static boolean isRecent(long nanos, long nowNanos) {
    return nowNanos - nanos < WINDOW_NANOS;
  }

  /** Records the starvation flag from a heartbeat of {@code member}. */
  void heard(MemberId member, boolean strained, long nowNanos) {
    if (strained) {
      starvedPeers.put(member, nowNanos);
    } else {
      starvedPeers.remove(member);
    }
  }

  boolean isAnyPeerStarved() {
    return !starvedPeers.isEmpty();
  }

  boolean isStarved() {
    return starved;
  }

  /**
   * How many timeouts {@code member} may be silent for.
   *
   * @param interrupted whether this member was late during that silence
   */
  int timeouts(MemberId member, boolean interrupted) {
    return (starved && interrupted) || starvedPeers.containsKey(member) ? TIMEOUTS : 1;
  }
}
