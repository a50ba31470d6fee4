package dev.starling.core.health;

import org.jspecify.annotations.Nullable;

/**
 * Combines the verdicts of a service's checks.
 *
 * @param best the health if all untested checks pass
 * @param worst the health if they all fail
 */
public record HealthRange(Penalty best, Penalty worst) {
  /** The range of a service without checks. */
  public static final HealthRange HEALTHY = new HealthRange(Penalty.NONE, Penalty.NONE);

  /** Returns the range with one more check. */
  public HealthRange with(CheckVerdict.State state, Penalty onFailure) {
    return switch (state) {
      case PASSING, STANDBY, STARTING -> this;
      case UNTESTED -> new HealthRange(best, worst.plus(onFailure));
      case FAILING, REPLICA -> new HealthRange(best.plus(onFailure), worst.plus(onFailure));
    };
  }

  /**
   * Returns the health in the range that is nearest to {@code before}, so that a new or edited
   * check changes nothing until it has run.
   *
   * @param before null for a service that has had no health yet
   * @return null while the first health depends on an untested check
   */
  public @Nullable Penalty resolve(@Nullable Penalty before) {
    if (before == null) {
      return best.equals(worst) ? best : null;
    }
    return new Penalty(Math.clamp(before.points(), best.points(), worst.points()));
  }
}
