package dev.starling.core.pipeline;

import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.Plan;
import dev.starling.core.absence.restart.RestartGrace;
import dev.starling.core.absence.stall.StallGrace;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.cluster.QuorumTracker;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.ViewChange;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.SortedMap;
import java.util.TreeMap;

/** Records an event in the context and the member table, before any other part sees it. */
record Recorder(
    StepContext step,
    MemberTable members,
    QuorumTracker quorums,
    RestartGrace restarts,
    StallGrace stalls)
    implements Part {

  @Override
  public void subscribe(Subscriptions on) {
    step.subscribe(on);
    on.change(Event.PlanChanged.class, (it, _, _) -> expect(it.plan()));
    on.change(Event.ViewInstalled.class, (it, now, _) -> step.viewChanged(install(it.view(), now)));
  }

  private void expect(Plan plan) {
    members.expect(step.expected());
    members.setVoteOnly(plan.voteOnly());
  }

  private ViewChange install(View view, long nowNanos) {
    SortedMap<String, Description> leavers = leaversOf(view);
    QuorumStatus before = quorums.at(nowNanos);
    // With a stall grace, a speaker may lose its lease and stay a member. If its view has a quorum
    // and is no merge, no peer has taken over its IPs.
    boolean kept = stalls.isActive() && !view.isMerge() && quorums.isQuorum(view);
    boolean lostMerge = members.install(view);
    boolean orderly =
        leavers.entrySet().stream()
            .allMatch(each -> each.getValue().draining() || restarts.isRestarting(each.getKey()));
    boolean mayBeCutOff = !step.hasLease() && !kept && !lacksOnlyRestarting(view, leavers);
    // A peer with a view of its own sends hellos, so this side yields. One that wakes after its
    // eviction has claimed nothing, and may merge unheard.
    boolean mergesWokenPeer = before.isAlone() && before.expected() == 2;
    return new ViewChange(
        view,
        nowNanos,
        leavers,
        orderly,
        (kept || step.hasLease()) && before.hasQuorum(),
        step.plan() != null && members.covers(step.expected()),
        lostMerge ? ViewChange.Resettling.FULL : resettling(view, mayBeCutOff),
        lostMerge && (before.yields() || mergesWokenPeer));
  }

  private SortedMap<String, Description> leaversOf(View view) {
    SortedMap<String, Description> leavers = new TreeMap<>();
    for (MemberId member : members.members()) {
      if (!view.members().contains(member)) {
        leavers.put(members.nameOf(member), members.descriptionOf(member));
      }
    }
    return leavers;
  }

  private boolean lacksOnlyRestarting(View view, SortedMap<String, Description> leavers) {
    return !view.isMerge()
        && view.members().size() > 1
        && !leavers.isEmpty()
        && leavers.keySet().stream().allMatch(restarts::isRestarting);
  }

  private ViewChange.Resettling resettling(View view, boolean mayBeCutOff) {
    if (!mayBeCutOff) {
      return ViewChange.Resettling.NONE;
    }
    if (!view.isMerge()) {
      return ViewChange.Resettling.UNTIL_CONNECTED;
    }
    // Without a lease, settle again unless this speaker's side of the merge has a quorum: the other
    // side may have taken over its IPs.
    return quorums.bringsQuorum(view) ? ViewChange.Resettling.NONE : ViewChange.Resettling.FULL;
  }
}
