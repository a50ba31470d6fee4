package dev.starling.core.health;

import dev.starling.core.step.time.Instants;

/**
 * The verdict of a check, and the times of its latest runs.
 *
 * @param startNanos when the last completed run began
 * @param passedNanos when the last passing run ended; {@link Instants#NEVER} if there was none
 * @param failedNanos the same for a failing run
 */
public record RunHistory(
    CheckVerdict verdict, long startNanos, long tookNanos, long passedNanos, long failedNanos) {
  /** The history before the first run. */
  public static final RunHistory NONE =
      new RunHistory(CheckVerdict.UNTESTED, 0, 0, Instants.NEVER, Instants.NEVER);

  /** Returns the history after one more run. */
  public RunHistory after(CheckResult result, Thresholds thresholds, long start, long end) {
    boolean passed = result.kind() == CheckResult.Kind.PASSED;
    return new RunHistory(
        verdict.after(result, thresholds),
        start,
        end - start,
        passed ? end : passedNanos,
        passed ? failedNanos : end);
  }

  /**
   * Whether the last run agrees with the verdict. Only then may a run start ahead of its interval,
   * because extra runs during a streak would shorten the time that {@code fall} tolerates.
   */
  public boolean isSteady() {
    return verdict.streak() == 0;
  }

  /** Whether a run that contradicts the verdict has ended since {@code nanos}. */
  boolean wasContradictedSince(long nanos) {
    long opposite = verdict.state().isGood() ? failedNanos : passedNanos;
    return opposite != Instants.NEVER && opposite - nanos >= 0;
  }
}
