package dev.starling.core.cluster;

import dev.starling.core.step.time.Instants;
import dev.starling.membership.Membership;
import dev.starling.membership.View;

/**
 * Makes the smaller side of a healing partition give way until the views have merged.
 *
 * <p>Suppose that n3 was cut off from n1 and n2, and each side serves the IPs to its own clients.
 * When the network heals, both sides answer on one segment, and the merge may take seconds under
 * CPU starvation. So as soon as n3 hears a speaker of a larger group, the <i>hold-down</i> begins:
 * n3 claims no IP, and releases those that the other side answers for. Without it, clients would
 * get two MAC addresses for one IP until the merge. Of two equal groups, the one with the lower
 * coordinator counts as larger, so that they never both yield. A side with a quorum never yields.
 *
 * <p>The hold-down lasts while the larger group is heard, but 30 s at most, because the merge may
 * never come. It starts again if the group is heard after a gap. See {@code MergeHoldDownTest} and
 * {@code ClusterSimTest.aClaimJustAsAPartitionHealsYieldsToTheLargerGroup}.
 */
public final class MergeHoldDown {
  /** How long the hold-down lasts after the larger group was last heard. */
  static final long TIMEOUT_NANOS = 2_000_000_000L;

  /** The longest hold-down, for a merge that never comes. */
  static final long LIMIT_NANOS = 30_000_000_000L;

  private long beganNanos = Instants.NEVER;
  private long heardNanos = Instants.NEVER;
  private long untilNanos = Instants.NEVER;

  /** Ends the hold-down. */
  public void viewInstalled() {
    beganNanos = Instants.NEVER;
    untilNanos = Instants.NEVER;
  }

  /**
   * Starts or extends the hold-down if this side has no quorum and the outsider's view is larger.
   */
  public void outsiderHeard(
      Membership.Outsider outsider, View view, boolean hasQuorum, long nowNanos) {
    if (hasQuorum || !isLarger(outsider, view)) {
      return;
    }
    if (beganNanos == Instants.NEVER || nowNanos - heardNanos > TIMEOUT_NANOS) {
      beganNanos = nowNanos;
    }
    heardNanos = nowNanos;
    long endNanos = beganNanos + LIMIT_NANOS;
    if (!Instants.hasCome(endNanos, nowNanos)) {
      untilNanos = Instants.earlier(nowNanos + TIMEOUT_NANOS, endNanos);
    }
  }

  public boolean isActive(long nowNanos) {
    return untilNanos != Instants.NEVER && !Instants.hasCome(untilNanos, nowNanos);
  }

  public long deadlineNanos() {
    return untilNanos;
  }

  /** Clears the deadline of a hold-down that has ended. */
  public void update(long nowNanos) {
    if (Instants.hasCome(untilNanos, nowNanos)) {
      untilNanos = Instants.NEVER;
    }
  }

  private static boolean isLarger(Membership.Outsider outsider, View view) {
    int size = view.members().size();
    return outsider.viewSize() != size
        ? outsider.viewSize() > size
        : outsider.view().creator().compareTo(view.id().creator()) < 0;
  }
}
