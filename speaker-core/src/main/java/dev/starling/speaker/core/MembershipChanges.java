package dev.starling.speaker.core;

import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.speaker.core.cluster.IsolationDetector;
import dev.starling.speaker.core.cluster.LocalMemberState;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.MergeHoldDown;
import dev.starling.speaker.core.cluster.QuorumStatus;
import dev.starling.speaker.core.cluster.QuorumTracker;
import dev.starling.speaker.core.cluster.Settling;
import dev.starling.speaker.core.ownership.OwnershipReconciler;
import dev.starling.speaker.core.restart.RestartGrace;
import dev.starling.speaker.core.stall.StallGrace;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.core.time.ListeningClock;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decides what a view, a suspicion or a member of another view means for each part. */
record MembershipChanges(
    MemberTable memberTable,
    QuorumTracker quorums,
    LocalMemberState own,
    Settling settling,
    MergeHoldDown holdDown,
    IsolationDetector isolation,
    ListeningClock listening,
    RestartGrace restarts,
    StallGrace stalls,
    Continuity continuity,
    OwnershipReconciler ownership) {
  void viewInstalled(View view, @Nullable Plan plan, long nowNanos, StepEffects out) {
    List<MemberId> before = memberTable.members();
    SortedMap<String, Description> leavers = new TreeMap<>();
    for (MemberId member : before) {
      if (!view.members().contains(member)) {
        leavers.put(memberTable.nameOf(member), memberTable.descriptionOf(member));
      }
    }
    // A majority that has kept this speaker through a stall has not replaced it.
    boolean kept = stalls.isActive() && !view.isMerge() && quorums.isMajority(view);
    QuorumStatus quorum = quorums.at(nowNanos);
    quorums.beforeView(view, kept, nowNanos);
    boolean mustSettle = memberTable.install(view);
    boolean drained =
        leavers.entrySet().stream()
            .allMatch(each -> each.getValue().draining() || restarts.isRestarting(each.getKey()));
    // A view that lacks only restarting peers is no sign that this speaker is cut off.
    boolean restarting =
        !view.isMerge()
            && view.members().size() > 1
            && !leavers.isEmpty()
            && leavers.keySet().stream().allMatch(restarts::isRestarting);
    boolean doubts = !isolation.permitHeld() && !restarting && !kept;
    isolation.viewInstalled(drained);
    if (drained && !leavers.isEmpty()) {
      isolation.peersDrained(listening.at(nowNanos));
    }
    holdDown.viewInstalled();
    settling.viewInstalled(nowNanos);
    // A speaker without its lease may have been replaced by the side that it merges with.
    if (mustSettle || (view.isMerge() && doubts && !quorums.bringsMajority(view))) {
      settling.begin(nowNanos);
      own.startOver();
    } else if (!view.isMerge() && doubts) {
      settling.doubt(nowNanos);
    }
    boolean probed = mustSettle && quorum.yields();
    continuity.carryOver.begin(probed ? ownership.owned() : Set.of(), nowNanos);
    boolean complete = plan != null && memberTable.covers(plan.expected());
    stalls.evictedEarly(view, nowNanos).forEach(continuity.headStart::grant);
    continuity.headStart.viewInstalled(view, quorums.isMajority(view), complete, nowNanos);
    ownership.viewInstalled(view, leavers, complete, memberTable.names(view.members()), nowNanos);
    memberTable.notesOf(view, before, leavers.keySet()).forEach(out::note);
  }

  /** Handles the events of the membership other than a view. */
  void handle(Event event, long nowNanos, StepEffects out) {
    switch (event) {
      case Event.Suspected suspected -> suspected(suspected, nowNanos, out);
      case Event.Unsuspected(MemberId member) -> ownership.unsuspected(memberTable.nameOf(member));
      case Event.OutsiderHeard heard -> outsiderHeard(heard, nowNanos);
      case Event.PermitChanged(boolean held) -> isolation.permitChanged(held);
      default -> {}
    }
  }

  private void suspected(Event.Suspected suspected, long nowNanos, StepEffects out) {
    String name = memberTable.nameOf(suspected.member());
    long lastHeardNanos = suspected.lastHeardNanos();
    long silentNanos = lastHeardNanos == 0 ? 0 : nowNanos - lastHeardNanos;
    isolation.suspected(suspected.silent() ? silentNanos : 0, listening.at(nowNanos));
    ownership.suspected(name, suspected, nowNanos);
    long silent = lastHeardNanos == 0 ? -1 : Instants.millisBetween(lastHeardNanos, nowNanos);
    out.note(new Note.Suspected(name, silent));
  }

  private void outsiderHeard(Event.OutsiderHeard heard, long nowNanos) {
    View view = memberTable.view();
    if (view == null
        || memberTable.nodeOf(heard.outsider().member()) == null
        || memberTable.isPast(heard.outsider().view())) {
      return;
    }
    settling.outsiderHeard();
    boolean majority = quorums.at(nowNanos).majority();
    holdDown.outsiderHeard(heard.outsider(), view, majority, nowNanos);
    continuity.headStart.outsiderHeard(
        memberTable.nameOf(heard.outsider().member()), majority, nowNanos);
  }
}
