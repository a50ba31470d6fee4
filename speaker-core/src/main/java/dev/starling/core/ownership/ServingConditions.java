package dev.starling.core.ownership;

import dev.starling.core.Event;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.cluster.QuorumTracker;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.cluster.nodes.SpeakerRecord;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.ownership.placement.ServingState;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;

/**
 * Tells the {@link Placement} how well this speaker is connected.
 *
 * <p>Suppose that n2's failback time ends while the owner n1 is stalled, or that n2's checks fail
 * only because n2 is cut off. Neither is a reason to move an IP. The placement sees only health and
 * time, so this part gives it the state of the group.
 */
public final class ServingConditions implements ElectionPart {
  private final StepContext step;
  private final LocalNode local;
  private final NodeRecords nodes;
  private final QuorumTracker quorums;
  private final Placement placement;
  private boolean hasSettled;
  private boolean settlesAfterMerge;

  public ServingConditions(
      StepContext step,
      LocalNode local,
      NodeRecords nodes,
      QuorumTracker quorums,
      Placement placement) {
    this.step = step;
    this.local = local;
    this.nodes = nodes;
    this.quorums = quorums;
    this.placement = placement;
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.ViewInstalled.class, (it, _, _) -> settlesAfterMerge = it.view().isMerge());
  }

  @Override
  public void derive(long nowNanos, StepEffects out) {
    update(quorums.at(nowNanos), nowNanos, out);
  }

  /** Repeats the update, because this speaker may have settled since {@link #derive}. */
  @Override
  public void prepare(ElectionInputs inputs, long nowNanos, StepEffects out) {
    update(inputs.quorum(), nowNanos, out);
  }

  private void update(QuorumStatus quorum, long nowNanos, StepEffects out) {
    boolean settled = local.own().effective().settled();
    hasSettled |= settled;
    settlesAfterMerge &= !settled;
    // If this speaker hears none of its peers, its health checks may fail for the same cause. That
    // does not apply when it is alone, because it has no peer to compare its checks with.
    int peers = Math.min(local.members().others().size(), 2);
    int stalled = nodes.namesOf(SpeakerRecord::isSilent).size();
    boolean deaf = peers > 0 && (!step.hasLease() || stalled >= peers);
    // A restarted speaker takes no IP from a peer, and must rank as it did before.
    placement.pauseFailback(hasSettled && stalled > 0, nowNanos);
    placement.challenges().followNetwork(deaf, nowNanos, out);
    placement.follow(
        new ServingState(
            step.hasLease(),
            settled,
            quorum.hasQuorum(),
            hasSettled && local.isolation().isCutOff(),
            quorum.yields() || settlesAfterMerge,
            local.isolation().weakEvidence().provisional()));
  }
}
