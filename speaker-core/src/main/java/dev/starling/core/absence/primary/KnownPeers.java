package dev.starling.core.absence.primary;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.absence.primary.probe.PrimaryHostProbes;
import dev.starling.core.absence.primary.protocol.KnownHost;
import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.NodeFacts;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Keeps a {@link KnownPeer} for each other host of the cluster, and feeds it with views,
 * descriptions, demotion notices and fences.
 *
 * <p>A promotion needs a quorum of all hosts, and proof that the last primary has stopped. The view
 * alone shows neither: it lacks the very hosts that matter. Suppose that the primary n1 is cut off.
 * This class still lists n1, with its last report, so n2 waits for proof and is not promoted beside
 * it ({@code PrimarySimTest.aPrimaryThatStaysCutOffIsDemotedWellBeforeItsSuccessorIsPromoted}).
 *
 * <p>After {@code starling promote}, the missing hosts are <i>dismissed</i>: they count for no
 * quorum, until they are back, or a majority is and each service has a primary.
 *
 * <p>The files of the hosts differ while the operator adds, removes or renames one. So a host also
 * counts while it is a member, and for as long as a service's state machine retains it.
 */
final class KnownPeers {
  private final StepContext step;
  private final MemberTable members;
  private final PrimaryHostProbes probes;
  private final PeerField<PrimaryField> fields =
      new PeerField<>(FieldCodec.PRIMARIES, PrimaryField::parse, PrimaryField.UNKNOWN);
  private final SortedMap<String, KnownPeer> peers = new TreeMap<>();
  private long membersRevision = -1;

  KnownPeers(StepContext step, MemberTable members, PrimaryHostProbes probes) {
    this.step = step;
    this.members = members;
    this.probes = probes;
  }

  void plan(Event.PlanChanged changed, long nowNanos) {
    probes.plan(changed);
    Set<String> listed = changed.plan().expected();
    listed.forEach(node -> add(node, nowNanos));
    peers.values().forEach(peer -> peer.setListed(listed.contains(peer.node)));
    membersRevision = -1;
  }

  /** Adds a host, which counts until the next {@link #retain} unless something keeps it. */
  void add(String node, long nowNanos) {
    if (!node.isEmpty() && !node.equals(step.node()) && !peers.containsKey(node)) {
      peers.put(node, new KnownPeer(node, probes.of(node, nowNanos), nowNanos));
    }
  }

  /** Adds the hosts that a memory names. An edit may have removed them while no speaker ran. */
  void addHolders(Memory memory, long nowNanos) {
    if (!memory.isBlank()) {
      add(memory.promised().holder(), nowNanos);
      add(memory.served().holder(), nowNanos);
    }
  }

  /** Forgets each host that is neither in the settings, nor a member, nor {@code retained}. */
  void retain(Set<String> retained) {
    peers.values().removeIf(it -> !it.isListed() && !it.isMember() && !retained.contains(it.node));
    probes.retain(peers.keySet());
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
    facts.keySet().forEach(node -> add(node, nowNanos));
    Set<String> described = members.nodesWithFields();
    for (KnownPeer peer : peers.values()) {
      NodeFacts member = facts.get(peer.node);
      if (member == null) {
        peer.leaves(nowNanos);
      } else {
        peer.joins();
        if (described.contains(peer.node)) {
          read(peer, member);
        }
      }
    }
    peers.values().stream()
        .flatMap(it -> it.currentField().fenced().stream())
        .forEach(this::fenced);
    return true;
  }

  /** Ends the operator's word about the missing hosts, if the members are a majority without it. */
  void reviewDismissals() {
    if (2 * (members().size() + 1) > peers.size() + 1) {
      peers.values().forEach(peer -> peer.setDismissed(false));
    }
  }

  /** Whether a member declares that the application of this host has been stopped. */
  boolean isFenced() {
    return all().stream().anyMatch(peer -> peer.currentField().fenced().contains(step.node()));
  }

  private void read(KnownPeer peer, NodeFacts member) {
    Set<MacAddress> macs =
        members.macsByNode().getOrDefault(peer.node, Collections.emptySortedSet());
    PrimaryField field = fields.byNode().getOrDefault(peer.node, PrimaryField.NONE);
    peer.declares(field, member.voteOnly());
    if (!field.cards().isEmpty()) {
      peer.probe.declare(field.cards(), macs);
    }
  }

  /** Whether the host is missing, or its demotion has failed. */
  boolean isSuspect(String node) {
    KnownPeer peer = peers.get(node);
    return peer != null && (!peer.isMember() || peer.isUndemoted());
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

  /** Returns the other hosts that count for a quorum. */
  Set<String> counted() {
    return all().stream()
        .filter(peer -> !peer.isDismissed())
        .map(peer -> peer.node)
        .collect(Collectors.toSet());
  }

  /** Returns how many hosts count for a quorum, this one included. */
  int hosts() {
    return 1 + counted().size();
  }

  boolean hasMajority() {
    return step.hasLease() && 2 * (members().size() + 1) > hosts();
  }

  /** Returns what each peer that has ever reported says about a service. */
  SortedMap<String, Declared> declared(Replica replica) {
    SortedMap<String, Declared> byNode = new TreeMap<>();
    for (KnownPeer peer : all()) {
      byNode.compute(peer.node, (_, _) -> peer.declared(replica));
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
