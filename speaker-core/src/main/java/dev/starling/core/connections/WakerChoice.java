package dev.starling.core.connections;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.Hop;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the members that would wake an IP's clients if this node died. They need a copy of its
 * list of connections beforehand, because a dead host cannot be asked.
 *
 * <p>Suppose that n1 owns an IP, and n2 would win it next. To reset a connection, a node prompts
 * the client and reads its reply, which goes to the IP's new owner. So only n2 needs the list; a
 * copy on n3 would be useless, and cost memory and traffic. An IP that only BGP announces has no
 * owner, and the router may send the reply to any node. Its list goes to the other nodes that serve
 * it, at most eight. See {@code
 * ConnectionsSimTest.theClientsOfADeadHostAreWokenAfterTwoSecondsAndNoOthers}.
 */
record WakerChoice(String node, MemberTable members, OwnerTable table, PeerHolders peers) {
  /**
   * Returns the IPs whose connections each member is to be sent. It leaves out members that cannot
   * reset.
   */
  Map<MemberId, Set<ServiceIp>> of(List<KeptIp> held, SortedMap<String, NodeFacts> facts) {
    Map<String, MemberId> able = new HashMap<>();
    for (MemberId member : members.others()) {
      HolderReport report = peers.live().get(members.nameOf(member));
      if (report != null && report.resets()) {
        able.put(members.nameOf(member), member);
      }
    }
    Map<MemberId, Set<ServiceIp>> replicas = new TreeMap<>();
    for (KeptIp ip : held) {
      heirs(ip, facts)
          .map(able::get)
          .filter(Objects::nonNull)
          .limit(Hop.SIZE_MAX)
          .forEach(member -> replicas.computeIfAbsent(member, _ -> new HashSet<>()).add(ip.ip()));
    }
    return replicas;
  }

  /** Returns the nodes that would serve any of these IPs without this node. */
  Set<String> heirsOf(List<KeptIp> ips, SortedMap<String, NodeFacts> facts) {
    return ips.stream().flatMap(ip -> heirs(ip, facts)).collect(Collectors.toSet());
  }

  /** Returns the node that would own the IP without this node, or null. */
  private @Nullable String successor(KeptIp ip, SortedMap<String, NodeFacts> facts) {
    IpRanking ranking = table.rankings().get(ip.ip());
    return ranking == null ? null : ranking.successor(node, facts);
  }

  /* Without an owner, the router may send a client's reply to any node. */
  private Stream<String> heirs(KeptIp ip, SortedMap<String, NodeFacts> facts) {
    if (table.rankings().containsKey(ip.ip())) {
      return Stream.ofNullable(successor(ip, facts));
    }
    return peers.live().entrySet().stream()
        .filter(it -> !ip.rule().drains() || it.getValue().holds(ip.key()))
        .map(Map.Entry::getKey);
  }
}
