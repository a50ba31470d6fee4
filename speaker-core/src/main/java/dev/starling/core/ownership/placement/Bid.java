package dev.starling.core.ownership.placement;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node declares about its fitness for some IPs. Every node ranks the candidates by their
 * bids, and not by what it has observed itself, so all of them elect the same owner.
 *
 * @param stable whether the node has been fit for the failback time
 * @param preference its position in {@code prefer}, from 0; {@link #UNLISTED} if it has none, and
 *     {@link #MOVED} if the operator has moved the IPs to it
 * @param weight of the failing checks of a demoted host; otherwise the full weight
 * @param inCluster why Kubernetes demotes the node, which then has no checks; usually null
 * @param probed why the service probes demote the node; it only explains the other components
 */
record Bid(
    ServiceHealth health,
    boolean stable,
    int preference,
    int weight,
    @Nullable Demoted inCluster,
    @Nullable Unfitness probed) {
  static final int UNLISTED = 255;
  static final int MOVED = -1;

  /** The bid of a node without placement settings. */
  static final Bid NEUTRAL = new Bid(ServiceHealth.HEALTHY, /* stable= */ true, UNLISTED);

  /** The bid of a healthy node to which the IPs were moved. It outranks every other. */
  static final Bid BEST = new Bid(ServiceHealth.HEALTHY, /* stable= */ true, MOVED);

  /**
   * A demotion by Kubernetes.
   *
   * @param incumbent whether the node owned the IP when it was demoted
   */
  record Demoted(ClusterDemotion reason, boolean incumbent) {
    /**
     * The incumbent keeps its IPs from nodes that are equally demoted: a move would gain nothing.
     */
    int severity() {
      return incumbent ? reason.severity() - 1 : reason.severity();
    }
  }

  Bid(ServiceHealth health, boolean stable, int preference) {
    this(health, stable, preference, ServiceHealth.FULL_WEIGHT, null, null);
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
            /* stable= */ false,
            UNLISTED,
            ServiceHealth.FULL_WEIGHT,
            null,
            verdict);
  }

  /** Returns a demoted host's bid with the weight of its failing checks; any other one as it is. */
  Bid withWeight(int failing) {
    return health == ServiceHealth.DEMOTED
        ? new Bid(health, stable, preference, failing, null, null)
        : this;
  }

  /** Returns a demoted node's bid with the reason that Kubernetes gives; any other one as it is. */
  Bid with(Demoted demoted) {
    return health == ServiceHealth.DEMOTED
        ? new Bid(health, stable, preference, ServiceHealth.FULL_WEIGHT, demoted, null)
        : this;
  }

  /**
   * Returns what orders the demoted nodes: from 1 for the best to {@link
   * ServiceHealth#FULL_WEIGHT}.
   */
  int severity() {
    return inCluster == null ? weight : inCluster.severity();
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
    int tier = health == ServiceHealth.HEALTHY ? 0 : 2 * severity();
    return (tier + (stable || holds ? 0 : 1)) * (UNLISTED + 1) + preference;
  }
}
