package dev.starling.histories.script;

/**
 * One fault of a history. The history's {@link Pace} says what it waits for.
 *
 * @param target a host, {@link #ALL}, or a role that is resolved when the step begins
 * @param seconds how long the fault lasts
 * @param overlaps whether the pause counts from the fault's start, and not from the end of all
 *     faults
 * @param pauseSeconds the time until the next step
 */
public record Step(
    Kind kind, String target, double seconds, boolean overlaps, double pauseSeconds) {
  /** The target of a fault that strikes all hosts alike. */
  public static final String ALL = "all";

  /** The host that serves the database. */
  public static final String PRIMARY = "primary";

  /** The host that the hash ranks first among the others. */
  public static final String STANDBY = "standby";

  /** The host that the hash ranks last among the others. */
  public static final String LAST_STANDBY = "last-standby";

  static Step overlapping(Kind kind, String target, double seconds, double pauseSeconds) {
    return new Step(kind, target, seconds, /* overlaps= */ true, pauseSeconds);
  }
}
