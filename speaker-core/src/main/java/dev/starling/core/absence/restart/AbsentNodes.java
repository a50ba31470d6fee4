package dev.starling.core.absence.restart;

import dev.starling.core.Description;
import dev.starling.core.Note;
import dev.starling.core.RestartState;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.cluster.nodes.Departure;
import dev.starling.core.cluster.nodes.InGrace;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.CrashHints;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the restart grace of a peer begins and ends. During its <i>grace</i>, a node without
 * a speaker keeps its IPs, and its peers answer ARP for them with its MAC address.
 *
 * <p>Suppose that n1 leaves the view. n2 begins a grace if n1 had declared a restart, has crashed,
 * or is already replaced by a new speaker. A node that has drained or merely fallen silent gets
 * none, so a power cut costs no time. Without the grace each upgrade or crash of a speaker would
 * move its IPs and break their connections.
 *
 * <p>A grace that lasts too long sends clients to a host that does not serve. So it ends when n1's
 * next speaker has settled or drains, when n1's host stops answering or serving, and when the time
 * is up. It also ends in a merge with nodes that do not know of it, because those may have claimed
 * the IPs. {@code RestartSimTest} has a case for most of these.
 */
final class AbsentNodes {

  private final MemberTable members;
  private final PeerField<RestartField> peers;
  private final OwnerTable owners;
  private final CrashHints crashHints;
  private final NodeRecords nodes;
  private long revision;

  AbsentNodes(
      MemberTable members,
      NodeRecords nodes,
      PeerField<RestartField> peers,
      OwnerTable owners,
      CrashHints crashHints) {
    this.crashHints = crashHints;
    this.owners = owners;
    this.members = members;
    this.nodes = nodes;
    this.peers = peers;
  }

  /** Returns a counter that grows whenever a grace begins or ends. */
  long revision() {
    return revision;
  }

  @Nullable InGrace get(String node) {
    return nodes.grace(node);
  }

  List<InGrace> all() {
    return nodes.graces();
  }

  /**
   * Ends the grace of a speaker that was taken for crashed and still sends. Its firewall rejects
   * the heartbeats, which looks like a closed port, and no new speaker will come.
   */
  void signOfLife(MemberId member, StepEffects out) {
    // The last heartbeats before a planned restart may arrive after the view.
    end(
        each -> !each.departure().planned() && each.departure().member().equals(member),
        Grace.End.SPEAKER_ALIVE,
        out);
  }

  /** Ends the grace of each speaker whose node has been shown not to serve. */
  void stoppedServing(Predicate<MemberId> proven, StepEffects out) {
    end(each -> proven.test(each.departure().member()), Grace.End.NOT_SERVING, out);
  }

  /**
   * Begins a grace for each member that has left the view, or was replaced, to restart.
   *
   * @param addresses finds a node's address on each local link
   * @param held finds the IPs that a node holds until a failback
   */
  void viewChanged(
      View next,
      Function<String, SortedMap<String, ServiceIp>> addresses,
      Function<String, List<ServiceIp>> held,
      long nowNanos,
      StepEffects out) {
    MemberTable before = members.previous();
    boolean known = !next.isMerge() || merge(next, nowNanos, out);
    Set<MemberId> peersAtDeparture = Set.copyOf(next.members());
    for (MemberId member : before.others()) {
      String node = members.nodeOf(member);
      if (node == null
          || !known
          || !hasRestarted(member, node, next, nowNanos)
          || !isGranted(before, member, node)) {
        continue;
      }
      var departure = departure(before, member, addresses.apply(node), held.apply(node));
      var absent = new InGrace(departure, peersAtDeparture, nowNanos);
      absent.moved.addAll(owners.unclaimedBy(node, nowNanos));
      begin(absent, nowNanos, out);
    }
  }

  private void begin(InGrace absent, long nowNanos, StepEffects out) {
    Departure left = absent.departure();
    absent.declarations.start(nowNanos);
    if (all().size() < RestartField.ABSENT_MAX && get(left.node()) == null) {
      nodes.setGrace(left.node(), absent);
      revision++;
      int millis = (int) Instants.millisBetween(nowNanos, absent.endNanos);
      out.note(new Note.GraceBegan(left.node(), left.planned(), millis));
    }
  }

  private Departure departure(
      MemberTable table,
      MemberId member,
      SortedMap<String, ServiceIp> addresses,
      List<ServiceIp> held) {
    String node = table.nameOf(member);
    RestartField field = peers.of(node);
    var macs = table.macsByNode().getOrDefault(node, Collections.emptySortedSet());
    return new Departure(
        node, member, field.restarting(), field.graceMillis(), macs, addresses, held);
  }

  /**
   * Returns the graces that run, and those that would if every member restarted now. They go into
   * the restart file, so that the owners keep their IPs even if all speakers restart together.
   */
  List<InGrace> possible(Function<String, SortedMap<String, ServiceIp>> addresses, long nowNanos) {
    List<InGrace> possible = new ArrayList<>(all());
    for (MemberId member : members.others()) {
      String node = members.nodeOf(member);
      if (node != null
          && possible.size() < RestartField.ABSENT_MAX
          && isGranted(members, member, node)) {
        possible.add(
            new InGrace(
                departure(members, member, addresses.apply(node), List.of()), Set.of(), nowNanos));
      }
    }
    return possible;
  }

  /** Treats the previous speaker's peers as restarting, until the group shows otherwise. */
  void restore(List<RestartState.Peer> saved, long nowNanos) {
    for (RestartState.Peer peer : saved) {
      int millis =
          Math.clamp(
              Instants.millisBetween(nowNanos, peer.endNanos()), 0, RestartField.GRACE_MILLIS_MAX);
      if (millis > 0 && all().size() < RestartField.ABSENT_MAX) {
        var departure =
            new Departure(
                peer.node(),
                MemberId.of(peer.node(), 0),
                /* planned= */ true,
                millis,
                peer.macs(),
                peer.addresses(),
                peer.owned());
        nodes.setGrace(peer.node(), InGrace.restored(departure, nowNanos));
      }
    }
  }

  /** Ends each restored grace that a candidate does not honour: it has seen that node stop. */
  void endUnconfirmed(boolean settled, StepEffects out) {
    if (all().stream().noneMatch(each -> each.restored) || !members.hasAllFields()) {
      return;
    }
    SortedMap<String, NodeFacts> facts = members.facts(Description.UNKNOWN);
    // A peer may learn of a member's return a moment before this speaker does.
    end(
        each ->
            each.restored
                && !(settled && facts.containsKey(each.node()))
                && facts.values().stream()
                    .anyMatch(
                        peer -> peer.settled() && !peer.draining() && !honours(peer.node(), each)),
        Grace.End.MERGED,
        out);
  }

  /**
   * Ends each grace that the other group cannot know of, because that group may have claimed the
   * IPs. A peer that was dropped for a stall does know, and must declare that it still honours the
   * grace.
   *
   * @return whether the merge brings only the new speakers of absent nodes
   */
  private boolean merge(View merged, long nowNanos, StepEffects out) {
    List<MemberId> arrivals =
        merged.members().stream()
            .filter(member -> isArrival(member) && !isNewSpeaker(member))
            .toList();
    // A speaker that resumes after its eviction still lists the members of the other group.
    List<MemberId> elsewhere =
        members.previous().unconfirmed().stream().filter(it -> !isNewSpeaker(it)).toList();
    end(
        each -> !each.restored && !each.peersAtDeparture.containsAll(arrivals),
        Grace.End.MERGED,
        out);
    for (InGrace each : all()) {
      each.rejoined.addAll(each.restored ? List.of() : arrivals);
      each.rejoined.addAll(each.restored ? List.of() : elsewhere);
      each.declarations.start(nowNanos);
    }
    return arrivals.isEmpty();
  }

  private boolean isArrival(MemberId member) {
    return !members.previous().members().contains(member);
  }

  private boolean isNewSpeaker(MemberId member) {
    InGrace absent = get(members.nameOf(member));
    return absent != null && !absent.departure().member().equals(member);
  }

  /** Whether a peer has declared that it honours the grace. */
  boolean honours(String peer, InGrace absent) {
    return peers.of(peer).absent().containsKey(absent.departure().member().node());
  }

  /**
   * Whether a member of another group has not declared the grace, and so may serve the IPs. This
   * speaker then does not answer in the absent node's name, which could give clients two hosts for
   * one IP.
   */
  boolean isDisputed(InGrace absent) {
    return absent.rejoined.stream()
        .filter(members.members()::contains)
        .anyMatch(member -> !honours(members.nameOf(member), absent));
  }

  /* A new speaker may join before a view has dropped its crashed predecessor. */
  private boolean hasRestarted(MemberId member, String node, View next, long nowNanos) {
    boolean ended = peers.of(node).restarting() || crashHints.hasCrashed(member, nowNanos);
    boolean replaced =
        next.members().stream().anyMatch(each -> each.node() == member.node() && isArrival(each));
    return replaced || (ended && !next.members().contains(member));
  }

  /** Whether the member has asked for a grace, could own IPs, and fits into the restart field. */
  private boolean isGranted(MemberTable table, MemberId member, String node) {
    Description last = table.descriptionOf(member);
    return peers.of(node).graceMillis() > 0
        && last.settled()
        && !last.draining()
        && get(node) == null
        && all().size() < RestartField.ABSENT_MAX;
  }

  /**
   * Whether a peer has yet to say if it honours the grace. A starved or stalled peer declares a
   * grace only when it has handled the view. Its lateness must not end the grace.
   */
  private boolean isDeclarationOwed(InGrace absent) {
    List<MemberId> unconfirmed = members.unconfirmed();
    return members.others().stream()
        .filter(it -> absent.peersAtDeparture.contains(it) && !isNewSpeaker(it))
        .anyMatch(it -> unconfirmed.contains(it) || !members.hasFields(it));
  }

  /**
   * Ends each grace that is over.
   *
   * @param reviewProbes judges the probes of a node's host
   */
  void update(Consumer<InGrace> reviewProbes, boolean anyStalled, long nowNanos, StepEffects out) {
    if (all().isEmpty()) {
      return;
    }
    SortedMap<String, NodeFacts> facts = members.facts(Description.UNKNOWN);
    Function<InGrace, Optional<NodeFacts>> returned =
        each -> Optional.ofNullable(facts.get(each.node()));
    end(
        each -> returned.apply(each).filter(NodeFacts::draining).isPresent(),
        Grace.End.DRAINED,
        out);
    end(
        each -> returned.apply(each).filter(NodeFacts::settled).isPresent(),
        Grace.End.RETURNED,
        out);
    end(each -> Instants.hasCome(each.endNanos, nowNanos), Grace.End.EXPIRED, out);
    all().forEach(reviewProbes);
    end(each -> each.probes.isDead(), Grace.End.HOST_SILENT, out);
    for (InGrace each : all()) {
      if (each.declarations.endIfDue(anyStalled || isDeclarationOwed(each), nowNanos)) {
        end(it -> it.equals(each) && isDisputed(each), Grace.End.MERGED, out);
        each.rejoined.clear();
        revision++;
      }
    }
  }

  private void end(Predicate<InGrace> over, Grace.End why, StepEffects out) {
    for (InGrace each : all().stream().filter(over).toList()) {
      nodes.setGrace(each.node(), null);
      revision++;
      if (!each.restored || !each.proxies().isEmpty()) {
        out.note(new Note.GraceEnded(each.node(), why, each.proxies().size()));
      }
    }
  }
}
