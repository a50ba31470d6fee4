package dev.starling.core.absence.primary;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.absence.delay.HeldIps;
import dev.starling.core.absence.primary.probe.PrimaryHostProbes;
import dev.starling.core.absence.primary.probe.ProbedCard;
import dev.starling.core.absence.primary.protocol.KnownHost;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.Protocol;
import dev.starling.election.NodeFacts;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Keeps a {@link KnownPeer} for each other expected host, and feeds it with views, descriptions,
 * demotion notices and fences.
 *
 * <p>A promotion needs a quorum of all hosts, and proof that the last primary has stopped. The view
 * alone shows neither: it lacks the very hosts that matter. Suppose that the primary n1 is cut off.
 * This class still lists n1, with its last report, so n2 waits for proof and is not promoted beside
 * it ({@code PrimarySimTest.aPrimaryThatStaysCutOffIsDemotedWellBeforeItsSuccessorIsPromoted}).
 *
 * <p>After {@code starling promote}, the missing hosts are <i>dismissed</i>: they count for no
 * quorum, until they or a majority are back. A peer of release 0.4 is <i>termless</i>, and is read
 * by {@link TermlessPeer}.
 */
final class KnownPeers {
  private final StepContext step;
  private final MemberTable members;
  private final LinkChecks linkChecks;
  private final PrimaryHostProbes probes;
  private final PeerField<PrimaryField> fields =
      new PeerField<>(FieldCodec.PRIMARIES, PrimaryField::parse, PrimaryField.UNKNOWN);
  private final PeerField<HeldIps> held =
      new PeerField<>(FieldCodec.HELD_IPS, HeldIps::parse, null);
  private final SortedMap<String, KnownPeer> peers = new TreeMap<>();
  private long membersRevision = -1;

  KnownPeers(
      StepContext step, MemberTable members, LinkChecks linkChecks, PrimaryHostProbes probes) {
    this.step = step;
    this.members = members;
    this.linkChecks = linkChecks;
    this.probes = probes;
  }

  void plan(Event.PlanChanged changed, long nowNanos) {
    Set<String> names = new TreeSet<>(changed.plan().expected());
    names.remove(step.node());
    probes.plan(changed, names, nowNanos);
    peers.keySet().retainAll(names);
    names.forEach(it -> peers.computeIfAbsent(it, _ -> new KnownPeer(it, probes.of(it), nowNanos)));
    membersRevision = -1;
  }

  /** Decodes the members' fields, for {@link #isAnyFieldSent}. */
  void readFields() {
    fields.update(members);
  }

  /** Whether any member has a service with a primary, for which this host must then vote. */
  boolean isAnyFieldSent() {
    return !fields.byNode().isEmpty();
  }

  /** Reads the view and the members' fields, and returns whether they may have changed. */
  boolean update(Map<String, NodeFacts> facts, long nowNanos) {
    if (membersRevision == members.revision()) {
      return false;
    }
    membersRevision = members.revision();
    fields.update(members);
    held.update(members);
    Set<String> described = members.nodesWithFields();
    List<String> termless = members.nodesBelow(Protocol.V0_5);
    for (KnownPeer peer : peers.values()) {
      NodeFacts member = facts.get(peer.node);
      if (member == null) {
        peer.leaves(nowNanos);
      } else {
        peer.joins();
        if (described.contains(peer.node)) {
          read(peer, member, termless.contains(peer.node));
        }
      }
    }
    peers.values().stream()
        .flatMap(it -> it.currentField().fenced().stream())
        .forEach(this::fenced);
    if (2 * facts.size() > step.expected().size()) {
      peers.values().forEach(peer -> peer.setDismissed(false));
    }
    return true;
  }

  private void read(KnownPeer peer, NodeFacts member, boolean termless) {
    Set<MacAddress> macs =
        members.macsByNode().getOrDefault(peer.node, Collections.emptySortedSet());
    if (termless) {
      peer.declaresWithoutTerms(held.byNode().get(peer.node), member.draining());
      peer.probe.declare(cardsOfTermless(peer.node), macs);
      return;
    }
    PrimaryField field = fields.byNode().getOrDefault(peer.node, PrimaryField.NONE);
    peer.declares(field, member.voteOnly());
    if (!field.cards().isEmpty()) {
      peer.probe.declare(field.cards(), macs);
    }
  }

  /**
   * Release 0.4 demotes itself when it loses the witness on the link of its heartbeats, and sends
   * no notice. Its answers on other links matter only if that link has no witness.
   */
  private List<ProbedCard> cardsOfTermless(String node) {
    return probes.isHeartbeatLinkWitnessed()
        ? List.of()
        : linkChecks.addressesOf(node).values().stream()
            .map(ip -> new ProbedCard(ip, /* witnessed= */ false))
            .toList();
  }

  void fenced(String node) {
    KnownPeer peer = peers.get(node);
    if (peer != null) {
      peer.fenced();
    }
  }

  void dismissMissing() {
    peers.values().forEach(peer -> peer.setDismissed(true));
  }

  /**
   * Takes the message of a peer's echo, and returns the peer whose demotion it confirms, if any.
   */
  Optional<String> recordNotice(long message) {
    return peers.values().stream()
        .filter(peer -> peer.recordNotice(message))
        .map(peer -> peer.node)
        .findFirst();
  }

  Collection<KnownPeer> all() {
    return peers.values();
  }

  KnownPeer get(String node) {
    return Objects.requireNonNull(peers.get(node), node);
  }

  Set<String> members() {
    return all().stream()
        .filter(KnownPeer::isMember)
        .map(it -> it.node)
        .collect(Collectors.toSet());
  }

  /** Returns how many hosts count for a quorum, this one included. */
  int hosts() {
    return 1 + (int) all().stream().filter(peer -> !peer.isDismissed()).count();
  }

  boolean hasMajority() {
    return step.hasLease() && 2 * (members().size() + 1) > hosts();
  }

  /** Returns what each peer that has ever reported says about a service. */
  SortedMap<String, Declared> declared(Replica replica) {
    SortedMap<String, Declared> byNode = new TreeMap<>();
    boolean anyActive = replica.report().isActive();
    // The hosts with terms come first: a termless primary gets a term only if none of them is
    // active.
    for (boolean withTerms : List.of(true, false)) {
      for (KnownPeer peer : all()) {
        Declared entry = peer.knowsTerms() == withTerms ? peer.declared(replica, anyActive) : null;
        if (entry != null) {
          byNode.put(peer.node, entry);
          anyActive |= withTerms && peer.isMember() && entry.report().isActive();
        }
      }
    }
    return byNode;
  }

  /** Returns the same for the members alone. */
  SortedMap<String, Declared> declaredByMembers(Replica replica) {
    SortedMap<String, Declared> byNode = declared(replica);
    byNode.keySet().removeIf(node -> get(node).contact(replica) != KnownHost.Contact.MEMBER);
    return byNode;
  }
}
