package dev.starling.core.pipeline;

import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.Plan;
import dev.starling.core.announce.bgp.PlanSummary;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Logs the views, the suspicions and the plans. */
final class InputLog implements Part {
  private final StepContext step;
  private final MemberTable members;
  private final OwnerTable table;
  private Note.@Nullable ConfigurationApplied lastPlan;

  InputLog(StepContext step, MemberTable members, OwnerTable table) {
    this.step = step;
    this.members = members;
    this.table = table;
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (it, _, out) -> plan(it.plan(), it.bgp(), it.asked(), out));
    on.change(Event.ViewInstalled.class, (it, _, out) -> view(it.view(), out));
    on.change(Event.Suspected.class, this::suspected);
  }

  private void suspected(Event.Suspected it, long nowNanos, StepEffects out) {
    long silentMillis =
        it.lastHeardNanos() == 0 ? -1 : Instants.millisBetween(it.lastHeardNanos(), nowNanos);
    out.note(new Note.Suspected(members.nameOf(it.member()), silentMillis));
  }

  private void plan(Plan plan, BgpPlan routes, boolean asked, StepEffects out) {
    var applied = PlanSummary.of(plan, routes, table.rankings().keySet());
    // Log a plan only on request or if its summary has changed: a large cluster gets one a second.
    if (asked || !applied.equals(lastPlan)) {
      lastPlan = applied;
      out.note(applied);
    }
  }

  private void view(View view, StepEffects out) {
    List<MemberId> joined = new ArrayList<>(view.members());
    joined.removeAll(members.previous().members());
    out.note(
        new Note.ViewInstalled(
            view.id().toString(),
            members.names(view.members()),
            members.names(joined),
            List.copyOf(step.viewChange().leavers().keySet()),
            view.isMerge()));
    for (MemberId member : joined) {
      if (members.nodeOf(member) == null) {
        out.note(new Note.UnknownMember(member.toString()));
      }
    }
  }
}
