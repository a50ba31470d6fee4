package dev.starling.core.cluster.nodes;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.step.CrashHints;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import dev.starling.membership.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The one {@link NodeRecord} of each node: this speaker's memory of its peers beyond the present
 * view.
 *
 * <p>The {@link MemberTable} forgets n1 when a view drops it, and a merge discards the
 * descriptions. Just then other parts must know n1: the restart grace whether it restarts, the
 * stall grace its MAC addresses, and the last owner's head start whether its host still answered.
 * Without this memory each departure would look like a death, and a restart or a stall would move
 * n1's IPs. The parts share these records, so that they cannot disagree about a node.
 *
 * <p>The class also passes the detector's reports of silence and suspicion to each {@link
 * SpeakerRecord}.
 */
public final class NodeRecords implements Part {
  private final MemberTable members;
  private final CrashHints crashHints;
  private final Function<String, Map<String, ServiceIp>> addresses;

  /** By the hash of the name, because a speaker may join before the plan names its node. */
  private final Map<Long, NodeRecord> byHash = new HashMap<>();

  /** The records that a part has looked up by name. */
  private final SortedMap<String, NodeRecord> byName = new TreeMap<>();

  // Each step reads these parts of the records, so they are listed when they change.
  private List<DescribedHost> hosts = List.of();
  private List<InGrace> graces = List.of();

  private long membersRevision = -1;

  /** {@code addresses} finds a member's address on each local link. */
  public NodeRecords(
      MemberTable members,
      CrashHints crashHints,
      Function<String, Map<String, ServiceIp>> addresses) {
    this.members = members;
    this.crashHints = crashHints;
    this.addresses = addresses;
  }

  public NodeRecord of(MemberId member) {
    return of(member.node());
  }

  private NodeRecord of(long hash) {
    return byHash.computeIfAbsent(hash, _ -> new NodeRecord(hash));
  }

  public NodeRecord of(String node) {
    return byName.computeIfAbsent(node, _ -> of(MemberId.hash(node)));
  }

  public SpeakerRecord speaker(MemberId member) {
    return of(member).speakers.computeIfAbsent(member, SpeakerRecord::new);
  }

  /** Returns the members' records. Before {@link #retain}, those of the leavers are among them. */
  public List<SpeakerRecord> speakers() {
    List<SpeakerRecord> all = new ArrayList<>();
    byHash.values().forEach(each -> all.addAll(each.speakers.values()));
    return all;
  }

  /** Returns the nodes of the {@link #speakers} that pass the test. */
  public List<String> namesOf(Predicate<SpeakerRecord> test) {
    return speakers().stream().filter(test).map(it -> members.nameOf(it.member)).toList();
  }

  @Override
  public void subscribe(Subscriptions on) {
    // The hosts' addresses are those on this node's own links.
    on.change(Event.LinkAddressed.class, (_, _, _) -> membersRevision = -1);
    on.change(Event.LinkSeen.class, (_, _, _) -> membersRevision = -1);
    on.report(Event.StallChanged.class, (it, now, _) -> stallChanged(it.stall(), now));
    on.change(Event.PortClosed.class, (it, _, _) -> speaker(it.member()).endSilence());
    on.change(Event.Suspected.class, (it, _, _) -> suspected(it.member()));
    on.change(Event.Unsuspected.class, (it, _, _) -> speaker(it.member()).suspected = false);
    on.report(Event.ForeignClaim.class, (it, _, _) -> it.states() && recordAnswerFrom(it.mac()));
  }

  /**
   * Returns false for a member that is only late, which matters to nothing before the next view.
   */
  private boolean stallChanged(Stall stall, long nowNanos) {
    SpeakerRecord peer = speaker(stall.member());
    boolean wasSilent = peer.isSilent();
    peer.stallChanged(stall, crashHints.hasCrashed(stall.member(), nowNanos), nowNanos);
    return wasSilent || peer.isSilent();
  }

  private void suspected(MemberId member) {
    // A late suspicion of a former member would outlast the merge that brings it back.
    if (members.members().contains(member)) {
      speaker(member).suspected = true;
    }
  }

  /** Records a claim from this MAC address, and returns whether it is that of a silent member. */
  private boolean recordAnswerFrom(String mac) {
    MemberId member = members.memberWithMac(mac);
    if (member == null) {
      return false;
    }
    speaker(member).answered();
    return speaker(member).isSilent();
  }

  /** Forgets the speakers that are not in the new view, and the absence of its nodes. */
  public void retain(View view) {
    Set<MemberId> present = new HashSet<>(view.members());
    for (NodeRecord each : byHash.values()) {
      each.speakers.keySet().retainAll(present);
      if (members.nodeOf(new MemberId(each.hash, 0)) == null) {
        each.forgetAbsence();
      }
    }
    present.forEach(member -> of(member).forgetAbsence());
    forgetEmpty();
  }

  @Override
  public void derive(long nowNanos, StepEffects out) {
    if (membersRevision == members.revision()) {
      return;
    }
    membersRevision = members.revision();
    members.macsByNode().forEach(this::described);
    Set<String> expected = new HashSet<>(members.knownNodes());
    byName.forEach((node, it) -> it.lastKnown = expected.contains(node) ? it.lastKnown : null);
    hosts = byName.values().stream().map(it -> it.lastKnown).filter(Objects::nonNull).toList();
    forgetEmpty();
  }

  private void forgetEmpty() {
    byHash.values().removeIf(NodeRecord::isEmpty);
    byName.values().removeIf(NodeRecord::isEmpty);
  }

  private void described(String node, Set<MacAddress> macs) {
    NodeRecord record = of(node);
    Map<String, ServiceIp> found = addresses.apply(node);
    DescribedHost before = record.lastKnown;
    record.lastKnown =
        new DescribedHost(
            node, macs, found.isEmpty() && before != null ? before.addresses() : found);
  }

  /** Returns the hosts of the expected nodes that have ever been members, by name. */
  public List<DescribedHost> hosts() {
    return hosts;
  }

  public @Nullable DescribedHost host(@Nullable String node) {
    NodeRecord record = node == null ? null : byName.get(node);
    return record == null ? null : record.lastKnown;
  }

  /** Returns the MAC addresses of all those hosts. */
  public Set<MacAddress> macs() {
    return hosts.stream().flatMap(it -> it.macs().stream()).collect(Collectors.toSet());
  }

  /** Returns the node's restart grace, or null if its IPs move as soon as it leaves the view. */
  public @Nullable InGrace grace(String node) {
    NodeRecord record = byName.get(node);
    return record == null ? null : record.grace;
  }

  /** Whether the node is within the grace of a planned restart. */
  public boolean isInPlannedRestart(String node) {
    InGrace grace = grace(node);
    return grace != null && grace.departure().planned();
  }

  public void setGrace(String node, @Nullable InGrace grace) {
    of(node).grace = grace;
    graces = byName.values().stream().map(it -> it.grace).filter(Objects::nonNull).toList();
  }

  /** Returns the running graces by node name. A later change leaves the list as it is. */
  public List<InGrace> graces() {
    return graces;
  }
}
