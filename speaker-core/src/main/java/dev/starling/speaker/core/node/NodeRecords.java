package dev.starling.speaker.core.node;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.step.Part;
import dev.starling.speaker.core.step.StepEffects;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The one {@link NodeRecord} of each node. The {@link MemberTable} has only the present view, and a
 * merge discards its descriptions.
 */
public final class NodeRecords implements Part {
  private final MemberTable members;
  private final Function<String, Map<String, ServiceIp>> addresses;

  /** By the hash of the name, because a speaker may join before the plan names its node. */
  private final Map<Long, NodeRecord> byHash = new HashMap<>();

  /** The records that a part has looked up by name. */
  private final SortedMap<String, NodeRecord> byName = new TreeMap<>();

  private List<HostFacts> hosts = List.of();
  private long membersRevision = -1;

  /** {@code addresses} finds a member's address on each local link. */
  public NodeRecords(MemberTable members, Function<String, Map<String, ServiceIp>> addresses) {
    this.members = members;
    this.addresses = addresses;
  }

  private NodeRecord of(long hash) {
    return byHash.computeIfAbsent(hash, _ -> new NodeRecord());
  }

  private NodeRecord of(String node) {
    return byName.computeIfAbsent(node, _ -> of(MemberId.hash(node)));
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
    byHash.values().removeIf(NodeRecord::isEmpty);
    byName.values().removeIf(NodeRecord::isEmpty);
  }

  private void described(String node, Set<MacAddress> macs) {
    NodeRecord record = of(node);
    Map<String, ServiceIp> found = addresses.apply(node);
    HostFacts before = record.lastKnown;
    record.lastKnown =
        new HostFacts(node, macs, found.isEmpty() && before != null ? before.addresses() : found);
  }

  /** Returns the hosts of the expected nodes that have ever been members, by name. */
  public List<HostFacts> hosts() {
    return hosts;
  }

  public @Nullable HostFacts host(@Nullable String node) {
    NodeRecord record = node == null ? null : byName.get(node);
    return record == null ? null : record.lastKnown;
  }
}
