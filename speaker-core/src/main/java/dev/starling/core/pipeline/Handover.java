package dev.starling.core.pipeline;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.absence.primary.Primaries;
import dev.starling.core.absence.restart.RestartGrace;
import dev.starling.core.announce.bgp.BgpAdvertiser;
import dev.starling.core.cluster.DrainState;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.TrafficKeeper;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import java.util.List;

/**
 * Decides when a drain is finished, and when the speaker may end or restart.
 *
 * <p>Suppose that n1 is told to stop. Its {@link DrainState} begins the drain, but other parts know
 * whether n1 is still needed. The drain is finished only when all of these hold:
 *
 * <ul>
 *   <li>n1's description as a draining node has taken effect, so its successors have had time to
 *       claim.
 *   <li>n1 is no primary, and no promotion or demotion is pending. The successor needs the
 *       demotion's result.
 *   <li>No {@link TrafficKeeper} still expects traffic on n1.
 * </ul>
 *
 * <p>A planned restart hands nothing over, and {@link RestartGrace} decides when that speaker ends.
 * See {@code SpeakerDrainTest}.
 */
record Handover(
    LocalNode local,
    RestartGrace restarts,
    OwnerTable table,
    List<TrafficKeeper> keepers,
    BgpAdvertiser bgp,
    Primaries primaries)
    implements ElectionPart {
  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.DrainRequested.class, (_, _, _) -> local.drain().leave());
  }

  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    DrainState drain = local.drain();
    if (drain.isDraining()
        && local.own().effective().draining()
        && !primaries.delaysDrain()
        && keepers.stream().noneMatch(it -> it.delaysDrain(nowNanos))) {
      drain.handedOver(local.own().missedAcks(), table.unowned(), nowNanos).forEach(out::note);
    }
    if (drain.leaveIfDue(local.members().others().isEmpty(), nowNanos)) {
      out.stopBy(new Effect.Leave());
    } else if (restarts.leaveIfDue(local.exchange(), nowNanos)) {
      out.stopBy(new Effect.Restart(restarts.state(bgp::keptRoutesOf, nowNanos)));
    }
  }

  /**
   * Stops or restarts at once, if requested. A speaker without a plan or a view has nothing to hand
   * over.
   */
  void leaveIfAsked(long nowNanos, StepEffects out) {
    if (local.drain().isLeaving() && local.drain().leaveAtOnce()) {
      out.stopBy(new Effect.Leave());
    } else if (restarts.leaveAtOnce()) {
      out.stopBy(new Effect.Restart(restarts.state(bgp::keptRoutesOf, nowNanos)));
    }
  }

  @Override
  public long deadlineNanos() {
    return local.drain().deadlineNanos();
  }
}
