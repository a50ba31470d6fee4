package dev.starling.core.health;

/**
 * How many consecutive results change the verdict of a health check.
 *
 * @param rise the passes that make a failing check pass
 * @param fall the failures that make a passing check fail
 * @param fallWhenDown the same, if the last failure shows that the application is down
 */
public record Thresholds(int rise, int fall, int fallWhenDown) {
  /** A busy host causes timeouts, but no refused connection: only the former need repeating. */
  public static final Thresholds DEFAULT = new Thresholds(2, 3, 1);

  /**
   * Returns the thresholds for a run that has outlasted its interval. A primary's {@code
   * fallWhenDown} stands for a time, which a few slow runs have used up already.
   */
  public Thresholds ofSlowRun() {
    return new Thresholds(rise, fall, Math.min(fall, fallWhenDown));
  }
}
