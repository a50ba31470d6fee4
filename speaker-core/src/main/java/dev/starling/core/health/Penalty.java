package dev.starling.core.health;

import dev.starling.core.ownership.placement.ServiceHealth;

/**
 * What failing checks cost a node.
 *
 * @param points 0 for a healthy node, the weight for a demoted one, and more for an excluded one
 */
public record Penalty(int points) {
  public static final Penalty NONE = new Penalty(0);
  private static final Penalty EXCLUDED = new Penalty(ServiceHealth.FULL_WEIGHT + 1);

  /** Returns the cost of one check. */
  public static Penalty of(ServiceHealth onFailure, int weight) {
    return switch (onFailure) {
      case HEALTHY -> NONE;
      case DEMOTED -> new Penalty(weight);
      case EXCLUDED -> EXCLUDED;
    };
  }

  /** Adds the weights. No sum excludes a node. */
  public Penalty plus(Penalty other) {
    return equals(EXCLUDED) || other.equals(EXCLUDED)
        ? EXCLUDED
        : new Penalty(Math.min(points + other.points, ServiceHealth.FULL_WEIGHT));
  }

  public ServiceHealth health() {
    if (equals(EXCLUDED)) {
      return ServiceHealth.EXCLUDED;
    }
    return points == 0 ? ServiceHealth.HEALTHY : ServiceHealth.DEMOTED;
  }

  public int weight() {
    return Math.min(points, ServiceHealth.FULL_WEIGHT);
  }
}
