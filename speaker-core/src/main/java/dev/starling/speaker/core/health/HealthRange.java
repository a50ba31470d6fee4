package dev.starling.speaker.core.health;

import dev.starling.speaker.core.placement.ServiceHealth;
import org.jspecify.annotations.Nullable;

/**
 * Combines the verdicts of a service's checks.
 *
 * @param best the health if all untested checks pass
 * @param worst the health if they all fail
 */
public record HealthRange(ServiceHealth best, ServiceHealth worst) {
  /** The range of a service without checks. */
  public static final HealthRange HEALTHY =
      new HealthRange(ServiceHealth.HEALTHY, ServiceHealth.HEALTHY);

  /** Returns the range with one more check. */
  public HealthRange with(Verdict.State state, ServiceHealth onFailure) {
    return switch (state) {
      case PASSING -> this;
      case UNTESTED -> new HealthRange(best, worst.worst(onFailure));
      case FAILING -> new HealthRange(best.worst(onFailure), worst.worst(onFailure));
    };
  }

  /**
   * Returns the health in the range that is nearest to {@code before}, so that a new or edited
   * check changes nothing until it has run.
   *
   * @param before null for a service that has had no health yet
   * @return null while the first health depends on an untested check
   */
  public @Nullable ServiceHealth resolve(@Nullable ServiceHealth before) {
    if (before == null) {
      return best == worst ? best : null;
    }
    return before.compareTo(worst) > 0 ? worst : before.worst(best);
  }
}
