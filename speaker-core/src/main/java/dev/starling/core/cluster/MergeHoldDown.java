package dev.starling.core.cluster;

import dev.starling.core.step.time.Instants;
import dev.starling.membership.Membership;
import dev.starling.membership.View;

/**
 * Makes this side of a healing partition give way while it hears a larger group: it claims no IP,
 * and releases those that the other side answers for. The hold-down lasts while that group is
 * heard, because a merge is slow under CPU starvation, but 30 s at most. It starts again if the
 * group is heard after a gap.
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
