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
  /** How many timeouts a silence lasts then until it is reported. */
  static final int TIMEOUTS = 4;

  /** A pause or two say nothing of the next: somebody may have stopped the process. */
  private static final int STALLS = 3;

  /** A collection of the heap takes less, and is no strain however short the timeout is. */
  private static final long STALL_NANOS_MIN = 50_000_000L;

  /** Within this time they make a strain, which ends when the last one is as long ago. */
  private static final long WINDOW_NANOS = 10_000_000_000L;

  /** Whoever is not heard for this long is believed to be as it was: it may come back. */
  private static final long REMEMBERED_NANOS = 60_000_000_000L;

  private final long stallNanos;
  private final long[] stalls = new long[STALLS];
  private long counted;
  private boolean ours;
  private final SortedMap<MemberId, Long> others = new TreeMap<>();

  StarvationDetector(DetectorSettings settings) {
    stallNanos = Math.max(settings.timeoutNanos() / 4, STALL_NANOS_MIN);
  }

  /** This member looks now, {@code lateNanos} after it was to look. */
  void looked(long lateNanos, long nowNanos) {
    others.values().removeIf(heardNanos -> nowNanos - heardNanos > REMEMBERED_NANOS);
    if (lateNanos >= stallNanos) {
      stalls[(int) (counted % STALLS)] = nowNanos;
      counted++;
      ours |= counted >= STALLS && isRecent(stalls[(int) (counted % STALLS)], nowNanos);
    } else if (ours) {
      ours = isRecent(stalls[(int) ((counted - 1) % STALLS)], nowNanos);
    }
  }

  private static boolean isRecent(long nanos, long nowNanos) {
    return nowNanos - nanos < WINDOW_NANOS;
  }

  /** {@code member} says of itself whether it is strained. */
  void heard(MemberId member, boolean strained, long nowNanos) {
    if (strained) {
      others.put(member, nowNanos);
    } else {
      others.remove(member);
    }
  }

  /** Whether this member is strained. */
  boolean isOurs() {
    return ours;
  }

  /**
   * How many timeouts {@code member} may be silent for.
   *
   * @param interrupted whether this member was late during that silence
   */
  int timeouts(MemberId member, boolean interrupted) {
    return (ours && interrupted) || others.containsKey(member) ? TIMEOUTS : 1;
  }
}
