package dev.starling.chaos;

/**
 * Deadlines of the tests on real processes, in milliseconds. They judge no speed: each ends just
 * before a slower mechanism would hide the failure of the tested one. {@code FailoverTimesSimTest}
 * and the simulations' invariants pin the times, and {@code bin/bench --baseline} measures them.
 */
public final class Deadlines {
  /** The default of {@code detection.stallGrace}, which is the shortest grace. */
  public static final double STALL_GRACE_MILLIS = 3_000;

  /** For a takeover that must wait for no grace. */
  public static final double WITHOUT_GRACE_MILLIS = STALL_GRACE_MILLIS - 300;

  /** For the end of an overlap. After 1 s, a drain or a probe of the segment ends it anyway. */
  public static final long OVERLAP_MILLIS = 800;

  private Deadlines() {}
}
