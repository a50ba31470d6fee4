package dev.starling.core.connections.ring;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import java.util.List;

/**
 * Decides when each absent holder leaves the ring, and is only a tail.
 *
 * <p>In the <i>ring</i>, each node that may have connections to an IP passes unknown packets to the
 * next. A host whose speaker is gone (an <i>absent holder</i>) cannot update its rule, so the
 * members take it out. They make it their <i>tail</i>, to which a packet goes after the whole ring.
 *
 * <p>The members do that at different times. Suppose that n1's speaker crashes, and n2 takes n1 out
 * at once, while n3 has not handled the new view. A packet for n1 then skips n1, and its search may
 * end at n3, whose rule has no tail yet. n3 resets the connection. So n1 stays in the ring until
 * every member has handled the view, and a little longer. See {@code
 * RingSimTest.aCrashResetsNothingWhileTheViewsDiffer} and {@code stop-meets-a-stall-when-slow.txt}.
 *
 * <p>The wait has a limit, because n1's rule expires, and a ring with a host that passes nothing on
 * loses the packets of the other holders.
 */
public final class RingExits {

  private final MemberTable members;
  private final List<AbsentHolder> absent;
  private boolean anyLate;
  private boolean leased = true;

  /**
   * Whether this node has lacked its lease since the last update, so that a host's silence proves
   * nothing.
   */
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
