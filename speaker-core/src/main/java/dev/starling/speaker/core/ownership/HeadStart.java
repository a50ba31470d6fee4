package dev.starling.speaker.core.ownership;

import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import dev.starling.membership.View;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.PeerField;
import dev.starling.speaker.core.step.StepContext;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.core.wire.FieldCodec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides for which nodes this speaker keeps IPs free, so that the last owner resumes first after a
 * disturbance. An owner whose host is silent while this speaker is connected gets no head start, so
 * a power cut costs no time.
 */
public final class HeadStart {
  /** The head start of an owner whose host answers: time to probe for its IPs and reclaim them. */
  static final long RESUME_NANOS = 500_000_000L;

  /**
   * The head start of all absent nodes after this one reconnects. It exceeds the kernel's ARP retry
   * of 1 s.
   */
  static final long RECONNECT_NANOS = 1_500_000_000L;

  /** The head start of an owner whose speaker still runs: time to merge, or to settle again. */
  static final long REJOIN_NANOS = 2_000_000_000L;

  /** The head start of an owner whose restarted speaker waits for its first health checks. */
  static final long START_NANOS = 20_000_000_000L;

  private static final List<Byte> CUT_OFF = List.of((byte) 1);

  /**
   * The nodes that have a head start.
   *
   * @param allAbsent whether every node outside the view has one, because this speaker was cut off
   * @param absent the nodes outside the view that have shown a sign of life
   * @param stalled the stalled nodes that were evicted before the end of their grace
   * @param settling the members that settle again
   * @param arriving the settling members that have only just begun to settle
   * @param starting the members that have not settled since they joined; they may hold IPs from
   *     before a restart
   * @param restarting the nodes that restart without a grace
   */
  public record Awaited(
      boolean allAbsent,
      Set<String> absent,
      Set<RemainingGrace> stalled,
      Set<String> settling,
      Set<String> arriving,
      Set<String> starting,
      Set<String> restarting) {
    static final Awaited NONE =
        new Awaited(false, Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of());
  }

  /** The IPs that a stalled node was serving when it was evicted, and the end of its grace. */
  public static final class RemainingGrace {
    final String node;
    final Set<ServiceIp> ips;
    final long endNanos;

    public RemainingGrace(String node, Set<ServiceIp> ips, long endNanos) {
      this.node = node;
      this.ips = ips;
      this.endNanos = endNanos;
    }
  }

  private final Set<RemainingGrace> remainingGraces = new HashSet<>();
  private final StepContext step;
  private final MemberTable members;
  private final PeerField<Boolean> peersCutOff =
      new PeerField<>(FieldCodec.CUT_OFF, _ -> true, false);

  /** The silent members whose hosts answer, each with the start of its silence. */
  private final Map<MemberId, Long> stalled = new HashMap<>();

  /**
   * The stalled members that may still serve: their speaker has answered on the segment, or their
   * host answered and then fell silent.
   */
  private final Set<MemberId> answering = new HashSet<>();

  /** The stalled members whose speakers have answered on the segment, and whose hosts still do. */
  private final Set<MemberId> running = new HashSet<>();

  /**
   * When the detector stopped watching each stalled member. It reports no later return, so a member
   * that stays in the view counts as back after {@link #REJOIN_NANOS}.
   */
  private final Map<MemberId, Long> unwatchedNanos = new HashMap<>();

  /** When the last stall of each member ended with its return. */
  private final Map<MemberId, Long> resumedNanos = new HashMap<>();

  private final Set<MemberId> suspected = new HashSet<>();

  /** The nodes that left while this speaker had no quorum to confirm their failure. */
  private final Set<String> unconfirmed = new HashSet<>();

  /** When the head start of each absent node ends. */
  private final Map<String, Long> absentEndNanos = new HashMap<>();

  /** When each absent node's speaker was last heard. */
  private final Map<String, Long> heardNanos = new HashMap<>();

  /**
   * The members that have settled or joined by a merge. One that then describes itself as unsettled
   * is settling again, not starting.
   */
  private final Set<MemberId> known = new HashSet<>();

  private final Map<MemberId, Long> settlingSinceNanos = new HashMap<>();

  /** When each member joined, until it settles. */
  private final Map<MemberId, Long> joinedNanos = new HashMap<>();

  /**
   * The members that joined by a merge in the latest view. Cleared when this speaker is cut off.
   */
  private final Set<MemberId> merged = new HashSet<>();

  private final long timeoutNanos;
  private long membersRevision = -1;
  private long leaseLostNanos = Instants.NEVER;
  private long leaseRegainedNanos = Instants.NEVER;
  private long reconnectEndNanos = Instants.NEVER;
  private Awaited awaited = Awaited.NONE;
  private long deadlineNanos = Instants.NEVER;

  public HeadStart(StepContext step, MemberTable members) {
    this.step = step;
    this.members = members;
    timeoutNanos = step.leaseNanos();
  }

  /** Records what an event shows about stalled or suspected members, and this speaker's lease. */
  public void handle(Event event, long nowNanos) {
    switch (event) {
      case Event.StallChanged(Stall stall) -> stallChanged(stall, nowNanos);
      case Event.PortClosed(MemberId member) -> forget(member);
      case Event.Suspected it -> suspected.add(it.member());
      case Event.Unsuspected(MemberId member) -> suspected.remove(member);
      case Event.PermitChanged(boolean hasLease) -> {
        leaseLostNanos = hasLease ? leaseLostNanos : nowNanos;
        leaseRegainedNanos = nowNanos;
      }
      case Event.ForeignClaim claim when claim.states() && !stalled.isEmpty() -> {
        MemberId member = members.memberWithMac(claim.mac());
        if (member != null && stalled.containsKey(member)) {
          answering.add(member);
          running.add(member);
        }
      }
      default -> {}
    }
  }

  private void stallChanged(Stall stall, long nowNanos) {
    switch (stall.phase()) {
      case STALLED -> {
        if (!step.crashHints().hasCrashed(stall.member(), nowNanos)) {
          stalled.put(stall.member(), nowNanos - stall.silentNanos());
        }
      }
      case RESUMED -> {
        if (stalled.containsKey(stall.member())) {
          resumedNanos.put(stall.member(), nowNanos);
        }
        forget(stall.member());
      }
      case HOST_SILENT -> {
        running.remove(stall.member());
        // The host answered earlier in this silence, so the fault may be on this speaker's side.
        if (stalled.containsKey(stall.member())) {
          answering.add(stall.member());
        }
      }
      case LATE, EXPIRED, REVOKED -> {}
    }
    if (stall.phase() == Stall.Phase.STALLED) {
      unwatchedNanos.remove(stall.member());
    } else if (stall.phase() != Stall.Phase.LATE && stalled.containsKey(stall.member())) {
      unwatchedNanos.putIfAbsent(stall.member(), nowNanos);
    }
  }

  private void forget(MemberId member) {
    stalled.remove(member);
    unwatchedNanos.remove(member);
    answering.remove(member);
    running.remove(member);
  }

  /**
   * Records a view, which the member table has installed already.
   *
   * @param quorum whether the view has more than half of the expected nodes
   */
  public void viewInstalled(View view, boolean quorum, boolean complete, long nowNanos) {
    List<MemberId> previousMembers = members.previous().members();
    stalled.forEach(
        (member, sinceNanos) -> {
          if (!view.members().contains(member)
              && mayBeLocalFault(member, sinceNanos, quorum, nowNanos)) {
            // A member whose speaker still runs gets the longer head start. It regains its lease
            // only when its own stall grace for this speaker ends, which may be later.
            long nanos = running.contains(member) ? REJOIN_NANOS : RESUME_NANOS;
            absentEndNanos.put(members.nameOf(member), nowNanos + nanos);
          }
        });
    if (wasJustStalled(view.id().creator(), nowNanos)) {
      awaitUnsuspected(nowNanos);
    }
    stalled.keySet().retainAll(view.members());
    unwatchedNanos.keySet().retainAll(view.members());
    answering.retainAll(view.members());
    running.retainAll(view.members());
    resumedNanos.keySet().retainAll(view.members());
    suspected.retainAll(view.members());
    if (quorum) {
      unconfirmed.forEach(node -> absentEndNanos.putIfAbsent(node, nowNanos + RESUME_NANOS));
      unconfirmed.clear();
    } else {
      unconfirmed.addAll(members.names(previousMembers));
      unconfirmed.retainAll(members.knownNodes());
    }
    List<String> present = members.names(view.members());
    unconfirmed.removeAll(present);
    absentEndNanos.keySet().removeAll(present);
    heardNanos.keySet().removeAll(present);
    remainingGraces.removeIf(each -> present.contains(each.node));
    merged.clear();
    if (view.isMerge()) {
      known.addAll(members.others());
      members.others().stream().filter(it -> !previousMembers.contains(it)).forEach(merged::add);
    }
    members.others().stream()
        .filter(member -> !previousMembers.contains(member))
        .forEach(member -> joinedNanos.put(member, nowNanos));
    reconnectEndNanos = complete ? Instants.NEVER : reconnectEndNanos;
  }

  private boolean wasJustStalled(MemberId member, long nowNanos) {
    Long resumed = resumedNanos.get(member);
    return stalled.containsKey(member) || (resumed != null && nowNanos - resumed < REJOIN_NANOS);
  }

  /**
   * Gives a head start to each evicted node that this speaker does not suspect. The view's creator
   * was just stalled: it may have heard no peer and evicted them all, so its view proves nothing.
   */
  private void awaitUnsuspected(long nowNanos) {
    step.viewChange()
        .leavers()
        .forEach(
            (node, last) -> {
              if (!last.draining() && !members.names(suspected).contains(node)) {
                absentEndNanos.putIfAbsent(node, nowNanos + RESUME_NANOS);
              }
            });
  }

  /** Whether the silence of a member whose host answers may be this speaker's own fault. */
  private boolean mayBeLocalFault(MemberId member, long sinceNanos, boolean quorum, long nowNanos) {
    boolean lostLease =
        leaseLostNanos != Instants.NEVER
            && (!step.hasLease() || leaseRegainedNanos + timeoutNanos - sinceNanos > 0);
    if (quorum) {
      return lostLease;
    }
    // Without a quorum, a lease that was lost only just now is no evidence: the remaining speaker
    // of a pair loses its lease at the end of every stall grace.
    return answering.contains(member) || (lostLease && nowNanos - leaseLostNanos > timeoutNanos);
  }

  /** Returns how many members are silent while their hosts answer. */
  public int stalledPeers() {
    return stalled.size();
  }

  /** Returns the stalled members whose speakers have not been seen to answer on the segment. */
  public Set<String> unproven() {
    if (stalled.size() == answering.size()) {
      return Set.of();
    }
    return Set.copyOf(
        members.names(stalled.keySet().stream().filter(it -> !answering.contains(it)).toList()));
  }

  /** Keeps IPs free for an evicted node. Call it before {@link #viewInstalled}. */
  public void grant(RemainingGrace grace) {
    remainingGraces.add(grace);
  }

  /**
   * Records that the speaker of an expected node was heard outside the view. It gets time to merge
   * if this side has no quorum, or if it has a head start already.
   */
  public void outsiderHeard(String node, boolean quorum, long nowNanos) {
    Long last = heardNanos.put(node, nowNanos);
    boolean first = last == null || nowNanos - last > REJOIN_NANOS;
    boolean isAwaited =
        awaited.allAbsent
            || absentEndNanos.containsKey(node)
            || remainingGraces.stream().anyMatch(each -> each.node.equals(node));
    if (first && (!quorum || isAwaited)) {
      absentEndNanos.put(node, nowNanos + REJOIN_NANOS);
    }
  }

  /**
   * Derives the nodes that have a head start. Runs before the speaker describes itself, and again
   * before the election.
   */
  public void update(boolean isCutOff, Set<String> restarting, long nowNanos) {
    if (isCutOff) {
      reconnectEndNanos = nowNanos + RECONNECT_NANOS;
      merged.clear();
    }
    if (membersRevision != members.revision()) {
      membersRevision = members.revision();
      readMembers(nowNanos);
    }
    deadlineNanos = Instants.NEVER;
    reconnectEndNanos = trackWait(reconnectEndNanos, nowNanos) ? reconnectEndNanos : Instants.NEVER;
    absentEndNanos.values().removeIf(end -> !trackWait(end, nowNanos));
    remainingGraces.removeIf(each -> !trackWait(each.endNanos, nowNanos));
    settlingSinceNanos.values().removeIf(since -> !trackWait(since + REJOIN_NANOS, nowNanos));
    joinedNanos.values().removeIf(since -> !trackWait(since + START_NANOS, nowNanos));
    if (!unwatchedNanos.isEmpty()) {
      unwatchedNanos.entrySet().stream()
          .filter(each -> !trackWait(each.getValue() + REJOIN_NANOS, nowNanos))
          .map(Map.Entry::getKey)
          .toList()
          .forEach(this::forget);
    }
    boolean allAbsent = reconnectEndNanos != Instants.NEVER;
    if (deadlineNanos == Instants.NEVER && restarting.isEmpty()) {
      awaited = Awaited.NONE;
      return;
    }
    Set<String> settling = new HashSet<>();
    Set<String> arriving = new HashSet<>();
    settlingSinceNanos.forEach(
        (member, since) -> {
          settling.add(members.nameOf(member));
          if (trackWait(since + RESUME_NANOS, nowNanos)) {
            arriving.add(members.nameOf(member));
          }
        });
    awaited =
        new Awaited(
            allAbsent,
            Set.copyOf(absentEndNanos.keySet()),
            Set.copyOf(remainingGraces),
            settling,
            arriving,
            Set.copyOf(members.names(joinedNanos.keySet())),
            restarting);
  }

  /** Returns whether a wait is still running, and if so adds its end to the deadline. */
  private boolean trackWait(long endNanos, long nowNanos) {
    boolean running = endNanos != Instants.NEVER && !Instants.hasCome(endNanos, nowNanos);
    deadlineNanos = running ? Instants.earlier(deadlineNanos, endNanos) : deadlineNanos;
    return running;
  }

  private void readMembers(long nowNanos) {
    Set<MemberId> others = new HashSet<>(members.others());
    known.retainAll(others);
    merged.retainAll(others);
    joinedNanos.keySet().retainAll(others);
    settlingSinceNanos.keySet().retainAll(others);
    heardNanos.keySet().retainAll(members.knownNodes());
    for (MemberId member : others) {
      if (members.descriptionOf(member).settled()) {
        known.add(member);
        joinedNanos.remove(member);
        settlingSinceNanos.remove(member);
      } else if (known.remove(member)) {
        settlingSinceNanos.put(member, nowNanos);
      }
    }
    if (field() != null && mergedWithConnectedMember()) {
      reconnectEndNanos = Instants.NEVER;
      absentEndNanos.clear();
    }
  }

  /**
   * Whether a merge has brought a member that was not cut off. That member knows which nodes have
   * failed, and releases its IPs to this speaker at once, so absent nodes need no head start.
   */
  private boolean mergedWithConnectedMember() {
    peersCutOff.update(members);
    return merged.stream()
        .anyMatch(
            member ->
                members.descriptionOf(member).settled()
                    && members.hasFields(member)
                    && !peersCutOff.of(members.nameOf(member)));
  }

  public Awaited awaited() {
    return awaited;
  }

  /** Returns the field that shows the peers that this speaker awaits absent nodes, or null. */
  public @Nullable List<Byte> field() {
    return reconnectEndNanos == Instants.NEVER && absentEndNanos.isEmpty() ? null : CUT_OFF;
  }

  public long deadlineNanos() {
    return deadlineNanos;
  }
}
