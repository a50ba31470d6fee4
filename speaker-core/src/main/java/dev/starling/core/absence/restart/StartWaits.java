package dev.starling.core.absence.restart;

import dev.starling.core.Event;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.PeerWait;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The reasons for which restarts keep a new speaker from becoming a <i>candidate</i>, a member that
 * may win IPs. During a <i>grace</i>, a node keeps its IPs while its speaker restarts.
 *
 * <ul>
 *   <li>n3 starts during n1's grace, and so has none for n1. As a candidate it would take n1's IPs,
 *       and run {@code onClaim} while n1 cannot run {@code onRelease}. It waits for the end of that
 *       grace, for 30 s at most.
 *   <li>n1's new speaker has joined, and its peers have yet to say which IPs they have kept for it.
 *       As a candidate it would end its grace before it knows those IPs, and lose them to a node
 *       that ranks higher.
 *   <li>n1's new speaker is behind with its events, and could not claim in time; see {@link
 *       CatchUp}.
 * </ul>
 *
 * <p>Each wait has a limit, and applies only until the speaker first settles. {@code
 * RestartSimTest} plays such starts.
 */
final class StartWaits {
  /** The default grace. A speaker that settles for much longer counts as stuck. */
  private static final long AWAIT_NANOS = 30_000_000_000L;

  /** A wait that runs while its cause lasts, and never again once it is closed or has run out. */
  private static final class Wait {
    boolean closed;
    long endNanos = Instants.NEVER;

    void update(BooleanSupplier cause, long limitNanos, long nowNanos) {
      closed |= Instants.hasCome(endNanos, nowNanos);
      endNanos =
          !closed && cause.getAsBoolean()
              ? Instants.earlier(endNanos, nowNanos + limitNanos)
              : Instants.NEVER;
    }
  }

  private final MemberTable members;
  private final LocalMemberState local;
  private final PeerField<RestartField> peers;
  private final Placement placement;
  private final OwnRestart own;
  private final Resumption resumption;

  /**
   * For a grace that began before this speaker started. As a candidate it would take those IPs, and
   * run its commands while the restarting host cannot.
   */
  private final Wait missedGrace = new Wait();

  /** For the peers' declarations. As a candidate it would end its grace before it knows its IPs. */
  private final Wait declarations = new Wait();

  private final CatchUp catchUp;

  StartWaits(
      StepContext step,
      LocalNode self,
      PeerField<RestartField> peers,
      Placement placement,
      OwnRestart own,
      Resumption resumption) {
    this.peers = peers;
    this.placement = placement;
    this.own = own;
    this.resumption = resumption;
    members = self.members();
    local = self.own();
    catchUp = new CatchUp(step.listening());
  }

  /** Only speakers with a settings file wait for a missed grace. */
  void planChanged(Event.PlanChanged changed) {
    missedGrace.closed |= !changed.fromFile();
  }

  /** {@code honoured} has the hashes of the nodes whose graces this speaker declares. */
  void update(Set<Long> honoured, long nowNanos) {
    boolean settled = local.wanted().settled();
    missedGrace.closed |= settled;
    declarations.closed |= settled;
    // The wait must not use up this node's own grace.
    long awaitNanos =
        resumption.isHonoured()
            ? Math.min(AWAIT_NANOS, own.graceMillis() * 2_000_000L / 3)
            : AWAIT_NANOS;
    missedGrace.update(() -> hasMissedAGrace(honoured), awaitNanos, nowNanos);
    catchUp.update(resumption.isResuming() && !settled, own.graceMillis(), nowNanos);
    declarations.update(this::mayInherit, PeerWait.LIMIT_NANOS, nowNanos);
  }

  private boolean hasMissedAGrace(Set<Long> honoured) {
    // Two speakers within their graces must not wait for each other.
    List<MemberId> exempt = resumption.isHonoured() ? members.members() : List.of();
    return peers
        .all()
        .flatMap(each -> each.absent().keySet().stream())
        .anyMatch(
            it -> !honoured.contains(it) && exempt.stream().noneMatch(each -> each.node() == it));
  }

  /**
   * Whether a running group has yet to report which IPs this node must declare to keep them. Until
   * every member has described itself, a new speaker cannot send its standing either.
   */
  private boolean mayInherit() {
    // After a merge or a restart of all speakers, no peer counts as established.
    View view = members.view();
    boolean running =
        members.isEstablished() || resumption.stored() != null || (view != null && view.isMerge());
    return (placement.declaresIps() || placement.field() != null)
        && !own.knowsPeers()
        && (running || members.others().stream().noneMatch(members::knows));
  }

  boolean awaitsMissedGrace() {
    return missedGrace.endNanos != Instants.NEVER;
  }

  /** Returns {@link Instants#NEVER} unless the speaker must wait. */
  long deadlineNanos() {
    return Instants.earlier(
        catchUp.deadlineNanos(), Instants.earlier(missedGrace.endNanos, declarations.endNanos));
  }
}
