package dev.starling.speaker.core;

import dev.starling.speaker.core.cluster.DescriptionExchange;
import dev.starling.speaker.core.cluster.DrainState;
import dev.starling.speaker.core.cluster.LocalMemberState;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.ownership.OwnerTable;
import dev.starling.speaker.core.restart.RestartGrace;

/** Decides when a drain is finished, and when the speaker may end or restart. */
record Handover(
    MemberTable memberTable,
    LocalMemberState own,
    DescriptionExchange exchange,
    DrainState drainState,
    RestartGrace restarts,
    OwnerTable table) {
  /** Follows an election. */
  void finish(long nowNanos, StepEffects out) {
    if (drainState.isDraining() && own.effective().draining()) {
      drainState.handedOver(own.missing(), table.unowned(), nowNanos).forEach(out::note);
    }
    if (drainState.leaveIfDue(memberTable.others().isEmpty(), nowNanos)) {
      out.leave();
    } else if (restarts.leaveIfDue(exchange, nowNanos)) {
      out.restart(restarts.state(nowNanos));
    }
  }

  /** For a speaker without a plan or a view, which has nothing to hand over. */
  void leaveIfAsked(long nowNanos, StepEffects out) {
    if (drainState.isLeaving() && drainState.leaveAtOnce()) {
      out.leave();
    } else if (restarts.leaveAtOnce()) {
      out.restart(restarts.state(nowNanos));
    }
  }
}
