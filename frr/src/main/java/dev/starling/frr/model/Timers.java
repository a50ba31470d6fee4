package dev.starling.frr.model;

import org.jspecify.annotations.Nullable;

/**
 * The timers of a BGP session, in seconds.
 *
 * @param hold 0 for no hold timer
 * @param connect between two attempts to connect
 */
public record Timers(int hold, int keepalive, int connect) {
  /** Without BFD the hold time is how long a router sends to a dead node. */
  public static final Timers DEFAULT = new Timers(9, 3, 1);

  private static final int HOLD_MIN = 3;
  private static final int KEEPALIVES_PER_HOLD = 3;

  public Timers {
    if (hold != 0) {
      NumberRanges.check("the hold time in seconds", hold, HOLD_MIN, NumberRanges.UNSIGNED_16_MAX);
    }
    NumberRanges.check("the keepalive time in seconds", keepalive, 0, hold);
    NumberRanges.check("the connect time in seconds", connect, 1, NumberRanges.UNSIGNED_16_MAX);
  }

  /** Returns these timers with the given values. A hold or keepalive time implies the other. */
  public Timers with(
      @Nullable Integer newHold, @Nullable Integer newKeepalive, @Nullable Integer newConnect) {
    int retry = newConnect == null ? connect : newConnect;
    if (newHold != null) {
      return new Timers(
          newHold, newKeepalive == null ? newHold / KEEPALIVES_PER_HOLD : newKeepalive, retry);
    }
    if (newKeepalive != null) {
      NumberRanges.check(
          "the keepalive time in seconds",
          newKeepalive,
          0,
          NumberRanges.UNSIGNED_16_MAX / KEEPALIVES_PER_HOLD);
      return new Timers(newKeepalive * KEEPALIVES_PER_HOLD, newKeepalive, retry);
    }
    return new Timers(hold, keepalive, retry);
  }
}
