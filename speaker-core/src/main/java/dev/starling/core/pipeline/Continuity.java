package dev.starling.core.pipeline;

import dev.starling.core.Event;
import dev.starling.core.absence.stall.StallGrace;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.announce.l2.SilentOwnerProbe;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.cluster.QuorumTracker;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.HeadStart;
import dev.starling.core.ownership.MergeCarryOver;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.OwnershipReconciler;
import dev.starling.core.ownership.ledger.Evidence;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.ownership.placement.ServingState;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.ViewChange;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.View;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link HeadStart}, {@link MergeCarryOver} and {@link SilentOwnerProbe}, which keep an IP
 * with its owner through a partition, a stall or a merge.
 */
final class Continuity implements ElectionPart, FieldSource {
  private final QuorumTracker quorums;
  private final Placement placement;
  private final OwnershipReconciler ownership;
  private final StepContext step;
  private final LocalNode local;
  private final LinkTable links;
  private final HeadStart headStart;
  private final MergeCarryOver carryOver;
  private final SilentOwnerProbe probe;
  private boolean hasSettled;
  private boolean settlesAfterMerge;

  Continuity(
      StepContext step,
      LocalNode local,
      NodeRecords nodes,
      LinkTable links,
      QuorumTracker quorums,
      Placement placement,
      OwnershipReconciler ownership,
      MergeCarryOver carryOver) {
    this.step = step;
    this.local = local;
    this.links = links;
    this.quorums = quorums;
    this.placement = placement;
    this.ownership = ownership;
    headStart = new HeadStart(step, local.members(), nodes, ownership.table().tenures);
    this.carryOver = carryOver;
    probe = new SilentOwnerProbe(step.node(), ownership.table(), links);
  }

  /**
   * Whether new claims must still wait after a merge. A peer may answer for its old IPs until it
   * has acknowledged this speaker's description.
   */
  boolean awaitsAcknowledgements() {
    MemberTable members = local.members();
    return step.viewChange().view().isMerge()
        && (!members.hasAllFields() || local.own().unacknowledged() > 0);
  }

  @Override
  public void subscribe(Subscriptions on) {
    headStart.subscribe(on);
    on.change(Event.ViewInstalled.class, (it, now, _) -> viewInstalled(it.view(), now));
    on.change(Event.OutsiderHeard.class, (it, now, _) -> outsiderHeard(it.outsider(), now));
    on.report(
        Event.ForeignClaim.class,
        (it, _, _) -> it.states() && !links.hasMac(it.mac()) && carryOver.releaseInPair(it.ip()));
  }

  private void viewInstalled(View view, long nowNanos) {
    ViewChange change = step.viewChange();
    settlesAfterMerge = view.isMerge();
    carryOver.begin(change.carriesOver() ? ownership.owned() : Set.of(), nowNanos);
    forgetUnclaimed(change, nowNanos);
    headStart.viewInstalled(view, quorums.isQuorum(view), nowNanos);
  }

  private void outsiderHeard(Membership.Outsider outsider, long nowNanos) {
    MemberTable members = local.members();
    if (members.mayMerge(outsider) || isEvictedAlive(outsider.member())) {
      boolean majority = quorums.at(nowNanos).hasQuorum();
      headStart.outsiderHeard(members.nameOf(outsider.member()), majority, nowNanos);
    }
  }

  /** A member that replies to a hello just after its eviction has not failed. */
  private boolean isEvictedAlive(MemberId member) {
    return local.members().others().isEmpty()
        && !local.isolation().mayClaimAlone()
        && local.members().nodeOf(member) != null;
  }

  /** An evicted winner that never announced an IP is not its last owner. */
  private void forgetUnclaimed(ViewChange change, long nowNanos) {
    OwnerTable table = ownership.table();
    List<String> audible = headStart.audible();
    audible.stream()
        .filter(peer -> change.leavers().containsKey(peer))
        .flatMap(leaver -> table.unclaimedBy(leaver, nowNanos).stream())
        .map(Evidence.Misjudged::new)
        .forEach(table.tenures::apply);
    if (!audible.isEmpty()) {
      // This speaker may be deaf, and have missed a handover between its peers.
      table
          .owners()
          .forEach(
              (ip, owner) -> {
                if (change.leavers().containsKey(owner) && table.ledger.isOvertaken(ip)) {
                  table.tenures.apply(new Evidence.Misjudged(ip));
                }
              });
    }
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
    probeOwners(quorum, nowNanos, out);
    boolean settled = local.own().effective().settled();
    hasSettled |= settled;
    settlesAfterMerge &= !settled;
    boolean cutOff = hasSettled && local.isolation().isCutOff();
    headStart.update(cutOff, nowNanos);
    carryOver.update(step.hasLease(), nowNanos);
    // If this speaker hears none of its peers, its health checks may fail for the same cause. That
    // does not apply when it is alone, because it has no peer to compare its checks with.
    int peers = Math.min(local.members().others().size(), 2);
    int stalled = headStart.stalledPeers();
    boolean deaf = peers > 0 && (!step.hasLease() || stalled >= peers);
    // A restarted speaker takes no IP from a peer, and must rank as it did before.
    placement.pauseFailback(hasSettled && stalled > 0, nowNanos);
    placement.challenges().followNetwork(deaf, nowNanos, out);
    placement.follow(
        new ServingState(
            step.hasLease(),
            settled,
            quorum.hasQuorum(),
            cutOff,
            quorum.yields() || settlesAfterMerge,
            local.isolation().weakEvidence().provisional()));
  }

  /** Finds out whether silent owners still serve, if this speaker has no majority without them. */
  private void probeOwners(QuorumStatus quorum, long nowNanos, StepEffects out) {
    Set<String> silent = headStart.unproven();
    boolean outvoted = 2 * (quorum.members() - silent.size()) > quorum.expected();
    SortedSet<String> usableLinks = local.own().effective().usableLinks();
    probe.update(outvoted ? Set.of() : silent, usableLinks, nowNanos, out);
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.CUT_OFF, headStart.field());
  }

  @Override
  public long deadlineNanos() {
    long next = Instants.earlier(headStart.deadlineNanos(), carryOver.deadlineNanos());
    return Instants.earlier(next, probe.deadlineNanos());
  }
}
