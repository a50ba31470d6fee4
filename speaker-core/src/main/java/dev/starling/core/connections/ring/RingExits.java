package dev.starling.core.connections.ring;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import java.util.List;

/** Decides when each absent holder leaves the ring, and is only a tail. */
public final class RingExits {

  private final MemberTable members;
  private final List<AbsentHolder> absent;
  private boolean anyLate;
  private boolean leased = true;
  private boolean lapsed;

  /** Follows the list {@code absent}, which has the last to leave first. */
  RingExits(MemberTable members, List<AbsentHolder> absent) {
    this.members = members;
    this.absent = absent;
  }

  void leaseChanged(boolean held) {
    leased = held;
    lapsed = !held || !absent.isEmpty();
  }

  /** Takes the holders out whose time has come, and returns the next such time. */
  long update(HostSilence silence, long nowNanos) {
    awaitLateMembers(silence, nowNanos);
    absent.reversed().forEach(this::awaitEarlierLeavers);
    long next = Instants.NEVER;
    for (AbsentHolder each : absent) {
      next = Instants.earlier(next, each.leaveRingAt(ringEndNanos(each), nowNanos));
    }
    return next;
  }

  /**
   * A member that has not handled the view has no tail that leads to a node that has just left. A
   * silent host would swallow the ring's packets, unless this node's own outage explains that.
   */
  private void awaitLateMembers(HostSilence silence, long nowNanos) {
    boolean before = anyLate;
    anyLate = !members.unconfirmed().isEmpty();
    if (anyLate || before) {
      absent.stream()
          .filter(it -> lapsed || silence.answers(it.node))
          .forEach(it -> it.knownNanos = Instants.earlier(nowNanos, it.knownLimitNanos));
    }
    lapsed = !leased;
  }

  /** A late member may still lead to a host that left earlier, and has no tail for this one. */
  private void awaitEarlierLeavers(AbsentHolder holder) {
    for (AbsentHolder each : absent) {
      if (each.awaitsRingExit() && !each.report.stopping() && holder.hasTailFor(each)) {
        long endNanos = Instants.earlier(ringEndNanos(each), holder.knownLimitNanos);
        holder.knownNanos = Instants.later(holder.knownNanos, endNanos);
      }
    }
  }

  /**
   * The ring may end at any absent host, so a holder stays in it as long as one whose rule has no
   * tail for it. For the same reason a host that has stopped leaves last.
   */
  private long ringEndNanos(AbsentHolder holder) {
    if (holder.report.stopping()) {
      // The members have had notice, and the host may be about to shut down.
      return holder.knownNanos
          + (holder.followsAnother ? 2 * Delays.SKEW_NANOS : Delays.SKEW_NANOS / 2);
    }
    return Delays.SKEW_NANOS
        + absent.stream()
            .filter(it -> it.awaitsRingExit() && !it.report.stopping())
            .filter(it -> !it.hasTailFor(holder))
            .map(it -> it.knownNanos)
            .reduce(holder.knownNanos, Instants::later);
  }
}
