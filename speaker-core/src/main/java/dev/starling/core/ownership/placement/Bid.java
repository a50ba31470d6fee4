package dev.starling.core.ownership.placement;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node declares about its fitness for some IPs.
 *
 * @param stable whether the node has been fit for the failback time
 * @param preference its position in {@code prefer}, from 0; {@link #UNLISTED} if it has none
 * @param weight of the failing checks of a demoted node; otherwise the full weight
 * @param probed why the service probes demote the node; it only explains the other components
 */
record Bid(
    ServiceHealth health, boolean stable, int preference, int weight, @Nullable Unfitness probed) {
  static final int UNLISTED = 255;

  /** The bid of a node without placement settings. */
  static final Bid NEUTRAL = new Bid(ServiceHealth.HEALTHY, true, UNLISTED);

  Bid(ServiceHealth health, boolean stable, int preference) {
    this(health, stable, preference, ServiceHealth.FULL_WEIGHT, null);
  }

  /**
   * Returns the worst bid, which also loses to a node whose checks fail; without a verdict, this
   * one.
   */
  Bid withProbe(@Nullable Unfitness verdict) {
    return verdict == null
        ? this
        : new Bid(
            health.worst(ServiceHealth.DEMOTED),
            false,
            UNLISTED,
            ServiceHealth.FULL_WEIGHT,
            verdict);
  }

  Bid withWeight(int failing) {
    return health == ServiceHealth.DEMOTED
        ? new Bid(health, stable, preference, failing, null)
        : this;
  }

  boolean isWeighted() {
    return weight != ServiceHealth.FULL_WEIGHT;
  }

  static int position(String node, @Nullable List<String> preferred) {
    int index = preferred == null ? -1 : preferred.indexOf(node);
    return index < 0 ? UNLISTED : Math.min(index, UNLISTED - 1);
  }

  /**
   * Returns a number that is lower for a better node. A holder ranks as a stable node, so it loses
   * the IP only to a healthier node, or to a stable one that is preferred.
   */
  int rank(boolean holds) {
    int tier = health == ServiceHealth.HEALTHY ? 0 : 2 * weight;
    return (tier + (stable || holds ? 0 : 1)) * (UNLISTED + 1) + preference;
  }
}
