package dev.starling.arpndp.responder;

import java.net.InetAddress;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Suppresses repeated reports of an address and claimant for {@link Radar#QUIET_NANOS}. Not
 * thread-safe; allocates nothing after construction.
 *
 * <p>A hash collision evicts the older address, which may then be reported again early.
 */
final class QuietTimes {
  /** Marks a report without a claimant. Any recent report of the address suppresses it. */
  static final long NOBODY = 0;

  /** One for {@link #NOBODY}, then one for each claimant. */
  private static final int LANES = 1 + Radar.CLAIMANTS_MAX;

  private final @Nullable InetAddress[] told;
  private final long[] claimants;
  private final long[] untilNanos;

  QuietTimes(int places) {
    told = new @Nullable InetAddress[places];
    claimants = new long[places * LANES];
    untilNanos = new long[places * LANES];
  }

  /** Whether to suppress a report, as a repeat or because the address has too many claimants. */
  boolean isQuiet(InetAddress about, long claimant, long nowNanos) {
    int place = placeOf(about);
    if (!about.equals(told[place])) {
      return false;
    }
    int quiet = 0;
    for (int lane = place * LANES; lane < (place + 1) * LANES; lane++) {
      if (untilNanos[lane] - nowNanos > 0) {
        if (claimant == NOBODY || claimants[lane] == claimant) {
          return true;
        }
        quiet += claimants[lane] == NOBODY ? 0 : 1;
      }
    }
    return quiet == Radar.CLAIMANTS_MAX;
  }

  /** Starts the quiet time after a report. {@link #isQuiet} must have returned false. */
  void begin(InetAddress about, long claimant, long nowNanos) {
    int place = placeOf(about);
    int lane = place * LANES;
    if (!about.equals(told[place])) {
      told[place] = about;
      Arrays.fill(untilNanos, lane, lane + LANES, nowNanos);
    }
    if (claimant != NOBODY) {
      lane++;
      while (untilNanos[lane] - nowNanos > 0) {
        lane++;
      }
    }
    claimants[lane] = claimant;
    untilNanos[lane] = nowNanos + Radar.QUIET_NANOS;
  }

  private int placeOf(InetAddress about) {
    int spread = (about.hashCode() * 0x9e37_79b9) >>> 16;
    return spread % told.length;
  }
}
