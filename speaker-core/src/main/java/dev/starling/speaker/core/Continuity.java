package dev.starling.speaker.core;

import dev.starling.membership.View;
import dev.starling.speaker.core.cluster.IsolationDetector;
import dev.starling.speaker.core.cluster.LocalMemberState;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.QuorumStatus;
import dev.starling.speaker.core.l2.OwnerProbe;
import dev.starling.speaker.core.ownership.HeadStart;
import dev.starling.speaker.core.ownership.MergeCarryOver;
import dev.starling.speaker.core.placement.Placement;
import dev.starling.speaker.core.placement.ServingState;
import dev.starling.speaker.core.time.Instants;
import java.util.Set;

/** Drives the parts that keep an IP with its owner through a disturbance. */
final class Continuity {
  final HeadStart headStart;
  final MergeCarryOver carryOver;
  private final MemberTable members;
  private final LocalMemberState own;
  private final IsolationDetector isolation;
  private final Placement placement;
  private final OwnerProbe probe;
  private boolean hasSettled;
  private boolean settlesAfterMerge;

  Continuity(
      String node,
      MemberTable members,
      LocalMemberState own,
      IsolationDetector isolation,
      Placement placement,
      OwnerProbe probe,
      long timeoutNanos) {
    this.probe = probe;
    this.members = members;
    this.own = own;
    this.isolation = isolation;
    this.placement = placement;
    headStart = new HeadStart(members, timeoutNanos);
    carryOver = new MergeCarryOver(node, members, own, placement);
  }

  void handle(Event event, long nowNanos) {
    headStart.handle(event, nowNanos);
    if (event instanceof Event.ViewInstalled(View view)) {
      settlesAfterMerge = view.isMerge();
    }
  }

  /** Runs before the speaker describes itself, and again before its election. */
  void update(QuorumStatus quorum, Set<String> restarting, long nowNanos, StepEffects out) {
    probeOwners(quorum, nowNanos, out);
    boolean settled = own.effective().settled();
    hasSettled |= settled;
    settlesAfterMerge &= !settled;
    boolean cutOff = hasSettled && isolation.isCutOff();
    headStart.update(cutOff, restarting, nowNanos);
    carryOver.update(isolation.permitHeld(), nowNanos);
    // A speaker that is alone has no peer to compare its checks with.
    int peers = Math.min(members.others().size(), 2);
    boolean deaf = peers > 0 && (!isolation.permitHeld() || headStart.stalledPeers() >= peers);
    placement.challenges().followNetwork(deaf, nowNanos, out);
    placement.follow(
        new ServingState(
            isolation.permitHeld(),
            settled,
            quorum.majority(),
            cutOff,
            quorum.yields() || settlesAfterMerge));
  }

  /** Finds out whether silent owners still serve, if this speaker has no majority without them. */
  private void probeOwners(QuorumStatus quorum, long nowNanos, StepEffects out) {
    Set<String> silent = headStart.unproven();
    boolean outvoted = 2 * (quorum.members() - silent.size()) > quorum.expected();
    probe.update(outvoted ? Set.of() : silent, own.effective().usableLinks(), nowNanos, out);
  }

  /** After a merge a peer may answer for its IPs until it has acknowledged this speaker. */
  boolean awaitsAcknowledgements() {
    View view = members.view();
    return view != null
        && view.isMerge()
        && !members.hasOlderMember()
        && (!members.hasAllFields() || own.unconfirmed() > 0);
  }

  long deadlineNanos() {
    long next = Instants.earlier(headStart.deadlineNanos(), carryOver.deadlineNanos());
    return Instants.earlier(next, probe.deadlineNanos());
  }
}
