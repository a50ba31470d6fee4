package dev.starling.core.announce.provider;

import dev.starling.core.step.FeatureValues;
import java.util.List;

/** The routes that the owners have not confirmed, of all members. The list does not change. */
public record PendingRoutes(List<PendingRoute> routes) {
  /** Returns the unconfirmed routes among the features' values of an election's snapshot. */
  public static List<PendingRoute> in(FeatureValues features) {
    return features.getOrDefault(PendingRoutes.class, new PendingRoutes(List.of())).routes();
  }
}
