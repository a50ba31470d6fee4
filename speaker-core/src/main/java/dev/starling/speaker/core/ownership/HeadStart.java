package dev.starling.speaker.core.ownership;

import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import dev.starling.membership.View;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.PeerField;
import dev.starling.speaker.core.ownership.PeerProgress.Contact;
import dev.starling.speaker.core.ownership.PeerProgress.State;
import dev.starling.speaker.core.step.StepContext;
import dev.starling.speaker.core.tenure.Evidence;
import dev.starling.speaker.core.tenure.Reservation.Reason;
import dev.starling.speaker.core.tenure.Reservations;
import dev.starling.speaker.core.tenure.Tenures;
import dev.starling.speaker.core.time.Delays;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.core.time.PeerWait;
import dev.starling.speaker.core.wire.FieldCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides for which nodes this speaker keeps IPs free, so that the last owner resumes first after a
 * disturbance. An owner whose host is silent while this speaker is connected gets no head start, so
 * a power cut costs no time.
 */
public final class HeadStart {

  private static final List<Byte> CUT_OFF = List.of((byte) 1);

  private final StepContext step;
  private final MemberTable members;
  private final Tenures tenures;
  private final Reservations reservations;
  private final PeerField<Boolean> peersCutOff =
      new PeerField<>(FieldCodec.CUT_OFF, _ -> true, false);

  /** A node outside the view has the incarnation 0. */
  private final Map<MemberId, PeerProgress> peers = new HashMap<>();

  private long membersRevision = -1;
  private long leaseLostNanos = Instants.NEVER;
  private long leaseRegainedNanos = Instants.NEVER;
  private long deadlineNanos = Instants.NEVER;

  public HeadStart(StepContext step, MemberTable members, Tenures tenures) {
    this.step = step;
    this.members = members;
    this.tenures = tenures;
    reservations = tenures.reservations;
  }

  private PeerProgress peer(MemberId member) {
    return peers.computeIfAbsent(member, _ -> new PeerProgress());
  }

  private List<String> namesOf(Predicate<PeerProgress> test) {
    List<String> names = new ArrayList<>();
    for (var each : peers.entrySet()) {
      if (test.test(each.getValue())) {
        names.add(members.nameOf(each.getKey()));
      }
    }
    return names;
  }

  /** Records what an event shows about stalled or suspected members, and this speaker's lease. */
  public void handle(Event event, long nowNanos) {
    switch (event) {
      case Event.StallChanged(Stall it) -> stallChanged(it, nowNanos);
      case Event.PortClosed(MemberId member) -> peer(member).endSilence();
      // A late suspicion of a former member would outlast the merge that brings it back.
      case Event.Suspected it when members.members().contains(it.member()) ->
          peer(it.member()).suspected = true;
      case Event.Unsuspected(MemberId member) -> peer(member).suspected = false;
      case Event.PermitChanged(boolean hasLease) -> {
        leaseLostNanos = hasLease ? leaseLostNanos : nowNanos;
        leaseRegainedNanos = nowNanos;
      }
      case Event.ForeignClaim claim when claim.states() -> {
        MemberId member = members.memberWithMac(claim.mac());
        if (member != null && peer(member).isSilent()) {
          peer(member).contact = Contact.ANSWERING;
        }
      }
      default -> {}
    }
  }

  private void stallChanged(Stall stall, long nowNanos) {
    PeerProgress peer = peer(stall.member());
    peer.stallChanged(stall, step.crashHints().hasCrashed(stall.member(), nowNanos), nowNanos);
    String node = members.nameOf(stall.member());
    if (stall.phase() == Stall.Phase.STALLED && reservations.has(node::equals, Reason.RESETTLING)) {
      // The member may have settled unheard, so the wait lasts until its eviction.
      long endNanos = nowNanos + Delays.stalledResettleNanos(step.stallGraceNanos());
      tenures.apply(
          new Evidence.Resettling(
              node, Instants.earlier(endNanos, peer.resettlingNanos + PeerWait.LIMIT_NANOS)));
    }
  }

  /** Records a view, which the member table has installed already. */
  public void viewInstalled(View view, boolean quorum, long nowNanos) {
    reserveForLeavers(view, quorum, nowNanos);
    List<MemberId> before = members.previous().members();
    Set<String> present = Set.copyOf(members.names(view.members()));
    // A speaker that resumes after its eviction has the other group's members in its last view.
    Set<MemberId> ownGroup = new HashSet<>();
    view.subgroups().stream()
        .filter(group -> group.stream().anyMatch(members::isSelf))
        .forEach(ownGroup::addAll);
    Set<MemberId> kept = new HashSet<>(view.members());
    members.knownNodes().stream()
        .filter(node -> !present.contains(node))
        .forEach(node -> kept.add(MemberId.of(node, 0)));
    if (!quorum) {
      members.names(before).forEach(node -> peer(MemberId.of(node, 0)).state = State.UNCONFIRMED);
    }
    view.subgroups().stream()
        .flatMap(List::stream)
        .filter(it -> !present.contains(members.nameOf(it)))
        .forEach(it -> reserveForOmitted(it, ownGroup.contains(it), nowNanos));
    peers.keySet().retainAll(kept);
    tenures.apply(new Evidence.Present(present, step.viewChange().complete()));
    for (MemberId member : members.others()) {
      PeerProgress peer = peer(member);
      peer.heardAgain = false;
      boolean joins = !before.contains(member);
      peer.justMerged = view.isMerge() && (joins || !ownGroup.contains(member));
      peer.state = view.isMerge() ? State.MERGED : joins ? State.STARTING : peer.state;
      if (joins) {
        tenures.apply(new Evidence.Joined(members.nameOf(member), nowNanos));
      }
    }
  }

  /**
   * A merge omits a member whose reply is late, which is no proof that it has failed. Only its own
   * side can tell, so the other side waits until that side's {@link #field} has arrived.
   */
  private void reserveForOmitted(MemberId member, boolean ownSide, long nowNanos) {
    String node = members.nameOf(member);
    if (ownSide) {
      if (!isOnlyLate(member, nowNanos)) {
        return;
      }
      peer(MemberId.of(node, 0)).state = State.LEFT_OUT;
    }
    tenures.apply(new Evidence.SpeakerAlive(node, nowNanos));
  }

  private boolean isOnlyLate(MemberId member, long nowNanos) {
    PeerProgress peer = peer(member);
    return members.previous().descriptionOf(member).settled()
        && !members.previous().descriptionOf(member).draining()
        && !peer.suspected
        && !peer.isMissing()
        && !step.crashHints().hasCrashed(member, nowNanos);
  }

  private void reserveForLeavers(View view, boolean quorum, long nowNanos) {
    peers.forEach(
        (member, peer) -> {
          String node = members.nameOf(member);
          if (peer.isSilent()
              && !view.members().contains(member)
              && mayBeLocalFault(peer, quorum, nowNanos)) {
            // A running speaker regains its lease only when its own stall grace for this one ends.
            tenures.apply(
                peer.contact == Contact.ANSWERING
                    ? new Evidence.SpeakerAlive(node, nowNanos)
                    : new Evidence.HostAlive(node, nowNanos));
          } else if (quorum && peer.state == State.UNCONFIRMED) {
            peer.state = State.ABSENT;
            tenures.apply(new Evidence.FailureUnproven(node, nowNanos));
          }
        });
    // A member that was just stalled may have heard no peer and evicted them all.
    PeerProgress creator = peer(view.id().creator());
    if (creator.isSilent() || isRecent(creator.resumedNanos, nowNanos)) {
      // The view may overtake the alerts.
      List<String> suspected =
          namesOf(peer -> peer.suspected || peer.isTimingOut(step.leaseNanos(), nowNanos));
      for (var leaver : step.viewChange().leavers().entrySet()) {
        if (!leaver.getValue().draining() && !suspected.contains(leaver.getKey())) {
          tenures.apply(new Evidence.FailureUnproven(leaver.getKey(), nowNanos));
        }
      }
    }
  }

  private static boolean isRecent(long nanos, long nowNanos) {
    return nanos != Instants.NEVER && nowNanos - nanos <= Delays.REJOIN_NANOS;
  }

  /** Whether the silence of a member whose host answers may be this speaker's own fault. */
  private boolean mayBeLocalFault(PeerProgress peer, boolean quorum, long nowNanos) {
    boolean lostLease =
        leaseLostNanos != Instants.NEVER
            && (!step.hasLease()
                || leaseRegainedNanos + step.leaseNanos() - peer.silentSinceNanos > 0);
    if (quorum) {
      return lostLease;
    }
    // Without a quorum, a lease that was lost only just now is no evidence: the remaining speaker
    // of a pair loses its lease at the end of every stall grace. One that wakes from a pause of its
    // own evicts its peer about a timeout later.
    return peer.contact != Contact.STALLED
        || (lostLease && nowNanos - leaseLostNanos > 3 * step.leaseNanos() / 4);
  }

  /** Returns how many members are silent while their hosts answer. */
  public int stalledPeers() {
    return namesOf(PeerProgress::isSilent).size();
  }

  /** Returns the silent members whose hosts answer, so that their announcements would arrive. */
  public List<String> audible() {
    return namesOf(peer -> peer.contact == Contact.STALLED || peer.contact == Contact.ANSWERING);
  }

  /** Returns the stalled members whose speakers have not been seen to answer on the segment. */
  public Set<String> unproven() {
    return Set.copyOf(namesOf(peer -> peer.contact == Contact.STALLED));
  }

  /**
   * Records that the speaker of an expected node was heard outside the view. It gets time to merge
   * if this side has no quorum, or if it has a reservation already.
   */
  public void outsiderHeard(String node, boolean quorum, long nowNanos) {
    PeerProgress peer = peer(MemberId.of(node, 0));
    boolean awaited =
        reservations.has(_ -> true, Reason.RECONNECTED)
            || reservations.has(node::equals, Reason.ABSENT, Reason.STALLED);
    if (!isRecent(peer.heardOutsideNanos, nowNanos) && (!quorum || awaited)) {
      tenures.apply(new Evidence.SpeakerAlive(node, nowNanos));
    }
    peer.heardOutsideNanos = nowNanos;
  }

  /** Follows the descriptions and the time. */
  public void update(boolean isCutOff, long nowNanos) {
    if (isCutOff) {
      tenures.apply(new Evidence.CutOff(nowNanos));
      peers.values().forEach(peer -> peer.justMerged = false);
    } else if (reservations.hasReconnected() && hasHeardAllAgain()) {
      tenures.apply(new Evidence.AllHeard());
      peers.values().forEach(peer -> peer.resumedNanos = Instants.NEVER);
    }
    if (membersRevision != members.revision()) {
      membersRevision = members.revision();
      peersCutOff.update(members);
      members.others().forEach(member -> described(member, nowNanos));
    }
    tenures.apply(new Evidence.TimePassed(nowNanos));
    deadlineNanos = reservations.deadlineNanos();
    for (PeerProgress peer : peers.values()) {
      if (Instants.hasCome(peer.assumedBackNanos, nowNanos)) {
        peer.endSilence();
      }
      deadlineNanos = Instants.earlier(deadlineNanos, peer.assumedBackNanos);
    }
  }

  /** After an outage that has changed no view, a later silence is the peer's own failure. */
  private boolean hasHeardAllAgain() {
    return step.viewChange().complete()
        && step.hasLease()
        && members.others().stream().allMatch(it -> peer(it).heardAgain);
  }

  private void described(MemberId member, long nowNanos) {
    PeerProgress peer = peer(member);
    String node = members.nameOf(member);
    boolean settled = members.descriptionOf(member).settled();
    if (settled && peer.state != State.PRESENT) {
      peer.state = State.PRESENT;
      tenures.apply(new Evidence.Settled(node));
    } else if (!settled && (peer.state == State.PRESENT || peer.state == State.MERGED)) {
      peer.state = State.RESETTLING;
      peer.resettlingNanos = nowNanos;
      peer.fieldsNanos = Instants.NEVER;
      tenures.apply(
          new Evidence.Resettling(node, nowNanos + Delays.resettleNanos(step.stallGraceNanos())));
    }
    if (peer.state == State.RESETTLING) {
      if (members.hasFields(member)) {
        peer.fieldsNanos = Instants.earlier(peer.fieldsNanos, nowNanos);
      }
      tenures.apply(new Evidence.Arriving(node, arrivalEndNanos(peer)));
    }
    // A member that was not cut off knows which nodes have failed, and releases its IPs at once.
    if (peer.justMerged && settled && members.hasFields(member) && !peersCutOff.of(node)) {
      tenures.apply(new Evidence.Informed(absent -> runsOutside(absent, nowNanos)));
    }
  }

  /**
   * Only its fields tell what it holds, so its time to settle begins with them. A move from a
   * settled or dead owner must not await them.
   */
  private long arrivalEndNanos(PeerProgress peer) {
    if (!step.viewChange().view().isMerge()
        || members.others().stream().anyMatch(it -> members.descriptionOf(it).settled())) {
      return peer.resettlingNanos + Delays.RESUME_NANOS;
    }
    long limitNanos = peer.resettlingNanos + Delays.resettleNanos(step.stallGraceNanos());
    return peer.fieldsNanos == Instants.NEVER
        ? limitNanos
        : Instants.earlier(limitNanos, peer.fieldsNanos + Delays.RESUME_NANOS);
  }

  private boolean runsOutside(String node, long nowNanos) {
    PeerProgress peer = peer(MemberId.of(node, 0));
    return peer.state == State.LEFT_OUT
        || (peer.heardOutsideNanos != Instants.NEVER
            && nowNanos - peer.heardOutsideNanos < Delays.RESUME_NANOS);
  }

  /** Returns the field that shows the peers that this speaker awaits absent nodes, or null. */
  public @Nullable List<Byte> field() {
    return reservations.has(_ -> true, Reason.RECONNECTED, Reason.ABSENT) ? CUT_OFF : null;
  }

  public long deadlineNanos() {
    return deadlineNanos;
  }
}
