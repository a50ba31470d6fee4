package dev.starling.core.ownership;

import dev.starling.core.Event;
import dev.starling.core.cluster.IsolationDetector;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.cluster.QuorumTracker;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.cluster.nodes.SpeakerRecord;
import dev.starling.core.cluster.nodes.SpeakerRecord.Contact;
import dev.starling.core.ownership.ledger.Evidence;
import dev.starling.core.ownership.ledger.Reservation.Reason;
import dev.starling.core.ownership.ledger.Tenures;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.Stall;
import dev.starling.membership.View;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides for which nodes this speaker keeps IPs free, so that the last owner resumes first after a
 * disturbance.
 *
 * <p>Suppose that n1 owns an IP, and the switch pauses until n1 and n2 have evicted each other. n1
 * has not failed, but n2 wins the IP in its own view. If n2 happened to reconnect first and
 * claimed, the IP would move and its connections would break. So whenever the silence of a node may
 * be this speaker's own fault, or that node shows a sign of life, this class reports {@link
 * Evidence} from which a reservation follows. The claim rule {@link LastOwners} then makes n2 wait
 * briefly for n1. A member that settles again after a merge gets such a wait too.
 *
 * <p>An owner whose host is silent while this speaker is connected gets no head start, so a power
 * cut costs no time. LastOwnerSimTest and the script {@code late-view-of-a-deaf-standby} show the
 * waits.
 */
public final class HeadStart implements ElectionPart, FieldSource {
  private static final List<Byte> CUT_OFF = List.of((byte) 1);

  private final StepContext step;
  private final MemberTable members;
  private final NodeRecords nodes;
  private final IsolationDetector isolation;
  private final LocalMemberState own;
  private final QuorumTracker quorums;
  private final Tenures tenures;
  private final PeerField<Boolean> peersCutOff =
      new PeerField<>(FieldCodec.CUT_OFF, _ -> true, false);
  private boolean hasSettled;
  private long membersRevision = -1;
  private long leaseLostNanos = Instants.NEVER;
  private long leaseRegainedNanos = Instants.NEVER;
  private long deadlineNanos = Instants.NEVER;

  public HeadStart(
      StepContext step,
      LocalNode local,
      NodeRecords nodes,
      QuorumTracker quorums,
      OwnerTable table) {
    this.step = step;
    this.nodes = nodes;
    this.quorums = quorums;
    members = local.members();
    isolation = local.isolation();
    own = local.own();
    tenures = table.tenures;
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.ViewInstalled.class, (it, now, _) -> viewInstalled(it.view(), now));
    on.change(Event.OutsiderHeard.class, (it, now, _) -> outsiderHeard(it.outsider(), now));
    on.change(
        Event.LeaseChanged.class,
        (it, now, _) -> {
          leaseLostNanos = it.held() ? leaseLostNanos : now;
          leaseRegainedNanos = now;
        });
    // The wait after an outage ends when all members have been heard again.
    on.report(
        Event.StallChanged.class,
        (it, _, _) ->
            it.stall().phase() == Stall.Phase.STALLED || tenures.reservations.hasReconnected());
  }

  /** Records a view, which the member table has installed already. */
  private void viewInstalled(View view, long nowNanos) {
    boolean quorum = quorums.isQuorum(view);
    reserveForLeavers(view, quorum, nowNanos);
    List<MemberId> before = members.previous().members();
    Set<String> present = Set.copyOf(members.names(view.members()));
    // A speaker that resumes after its eviction has the other group's members in its last view.
    Set<MemberId> ownGroup = new HashSet<>();
    view.subgroups().stream()
        .filter(group -> group.stream().anyMatch(members::isSelf))
        .forEach(ownGroup::addAll);
    view.subgroups().stream()
        .flatMap(List::stream)
        .filter(it -> !present.contains(members.nameOf(it)))
        .forEach(it -> reserveForOmitted(it, ownGroup.contains(it), nowNanos));
    nodes.retain(view);
    tenures.apply(new Evidence.Present(present, step.viewChange().complete()));
    for (MemberId member : members.others()) {
      boolean joins = !before.contains(member);
      nodes.speaker(member).viewInstalled(view.isMerge(), joins, ownGroup.contains(member));
    }
  }

  /**
   * Keeps the IPs of a member that a merge has left out.
   *
   * <p>Suppose that n1's reply to the leader of a merge is late, so the merged view lacks n1. That
   * is no proof that n1 has failed. n2, which was on n1's side, knows whether n1 was well, and if
   * so keeps its IPs free. n3 comes from the other side and cannot tell, so it waits until n2's
   * {@link #fields} has arrived.
   */
  private void reserveForOmitted(MemberId member, boolean ownSide, long nowNanos) {
    if (ownSide) {
      if (!isOnlyLate(member, nowNanos)) {
        return;
      }
      nodes.of(member).leftOutOfMerge();
    }
    tenures.apply(new Evidence.SpeakerAlive(members.nameOf(member), nowNanos));
  }

  private boolean isOnlyLate(MemberId member, long nowNanos) {
    SpeakerRecord peer = nodes.speaker(member);
    return members.previous().descriptionOf(member).settled()
        && !members.previous().descriptionOf(member).draining()
        && !peer.isSuspected()
        && !peer.isMissing()
        && !step.crashHints().hasCrashed(member, nowNanos);
  }

  /**
   * Keeps the IPs of the members that this view has evicted without proof that they have failed.
   *
   * <p>Suppose that n2's firewall drops all datagrams for a while. n2 finds n1 silent, and evicts
   * it, although the fault is its own. The same holds if the creator of the view was deaf. The
   * script {@code late-view-of-a-deaf-standby} shows a standby that would otherwise replace a fit
   * owner.
   */
  private void reserveForLeavers(View view, boolean quorum, long nowNanos) {
    for (SpeakerRecord peer : nodes.speakers()) {
      if (peer.isSilent()
          && !view.members().contains(peer.member)
          && mayBeLocalFault(peer, quorum, nowNanos)) {
        String node = members.nameOf(peer.member);
        // A running speaker regains its lease only when its own stall grace for this one ends.
        tenures.apply(
            peer.contact() == Contact.ANSWERING
                ? new Evidence.SpeakerAlive(node, nowNanos)
                : new Evidence.HostAlive(node, nowNanos));
      }
    }
    if (nodes.speaker(view.id().creator()).mayHaveBeenDeaf(nowNanos)) {
      // The view may overtake the alerts.
      List<String> suspected =
          nodes.namesOf(
              peer -> peer.isSuspected() || peer.isTimingOut(step.leaseNanos(), nowNanos));
      for (var leaver : step.viewChange().leavers().entrySet()) {
        if (!leaver.getValue().draining() && !suspected.contains(leaver.getKey())) {
          tenures.apply(new Evidence.FailureUnproven(leaver.getKey(), nowNanos));
        }
      }
    }
  }

  /** Whether the silence of a member whose host answers may be this speaker's own fault. */
  private boolean mayBeLocalFault(SpeakerRecord peer, boolean quorum, long nowNanos) {
    boolean lostLease =
        leaseLostNanos != Instants.NEVER
            && (!step.hasLease()
                || leaseRegainedNanos + step.leaseNanos() - peer.silentSinceNanos() > 0);
    if (quorum) {
      return lostLease;
    }
    // Without a quorum, a lease that was lost only just now is no evidence: the remaining speaker
    // of a pair loses its lease at the end of every stall grace. One that wakes from a pause of its
    // own evicts its peer about a timeout later.
    return peer.contact() != Contact.STALLED
        || (lostLease && nowNanos - leaseLostNanos > 3 * step.leaseNanos() / 4);
  }

  /**
   * Records that the speaker of an expected node was heard outside the view. It gets time to merge
   * if this side has no quorum, or if it has a reservation already.
   */
  private void outsiderHeard(Membership.Outsider outsider, long nowNanos) {
    if (!members.mayMerge(outsider) && !isEvictedAlive(outsider.member())) {
      return;
    }
    String node = members.nameOf(outsider.member());
    boolean quorum = quorums.at(nowNanos).hasQuorum();
    boolean awaited =
        tenures.reservations.hasReconnected()
            || tenures.reservations.has(node::equals, Reason.ABSENT);
    if (nodes.of(node).recordHello(nowNanos) && (!quorum || awaited)) {
      tenures.apply(new Evidence.SpeakerAlive(node, nowNanos));
    }
  }

  /** A member that replies to a hello just after its eviction has not failed. */
  private boolean isEvictedAlive(MemberId member) {
    return members.others().isEmpty()
        && !isolation.mayClaimAlone()
        && members.nodeOf(member) != null;
  }

  /** Repeats {@link #derive}, because this speaker may have settled since. */
  @Override
  public void prepare(ElectionInputs inputs, long nowNanos, StepEffects out) {
    derive(nowNanos, out);
  }

  /** Follows the descriptions and the time. */
  @Override
  public void derive(long nowNanos, StepEffects out) {
    hasSettled |= own.effective().settled();
    if (hasSettled && isolation.isCutOff()) {
      tenures.apply(new Evidence.CutOff(nowNanos));
      nodes.speakers().forEach(SpeakerRecord::observerCutOff);
    } else if (tenures.reservations.hasReconnected() && hasHeardAllAgain()) {
      tenures.apply(new Evidence.AllHeard());
      nodes.speakers().forEach(SpeakerRecord::forgetStall);
    }
    if (membersRevision != members.revision()) {
      membersRevision = members.revision();
      peersCutOff.update(members);
      members.others().forEach(member -> described(nodes.speaker(member), nowNanos));
    }
    tenures.apply(new Evidence.TimePassed(nowNanos));
    deadlineNanos = tenures.reservations.deadlineNanos();
    for (SpeakerRecord peer : nodes.speakers()) {
      deadlineNanos = Instants.earlier(deadlineNanos, peer.expire(nowNanos));
    }
  }

  /** After an outage that has changed no view, a later silence is the peer's own failure. */
  private boolean hasHeardAllAgain() {
    return step.viewChange().complete()
        && step.hasLease()
        && members.others().stream().allMatch(it -> nodes.speaker(it).isHeardAgain());
  }

  private void described(SpeakerRecord peer, long nowNanos) {
    String node = members.nameOf(peer.member);
    boolean settled = members.descriptionOf(peer.member).settled();
    boolean hasFields = members.hasFields(peer.member);
    if (peer.described(settled)) {
      long endNanos = nowNanos + Delays.resettleNanos(step.stallGraceNanos());
      tenures.apply(settled ? new Evidence.Settled(node) : new Evidence.Resettling(node, endNanos));
    }
    // A member that was not cut off knows which nodes have failed, and releases its IPs at once.
    if (peer.hasJustMerged() && settled && hasFields && !peersCutOff.of(node)) {
      tenures.apply(new Evidence.Informed(absent -> nodes.of(absent).runsOutside(nowNanos)));
    }
  }

  /** Shows the peers whether this speaker awaits absent nodes. */
  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    boolean awaits = tenures.reservations.has(_ -> true, Reason.RECONNECTED, Reason.ABSENT);
    sink.accept(FieldCodec.CUT_OFF, awaits ? CUT_OFF : null);
  }

  @Override
  public long deadlineNanos() {
    return deadlineNanos;
  }
}
