package dev.starling.core.ownership.stale;

import dev.starling.core.ownership.IpRanking;
import dev.starling.election.Demand;
import dev.starling.election.Election;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Makes a node with a stale plan the last resort for each IP.
 *
 * <p>Suppose that n1 has missed changes from the API server. It may announce an IP for Pods that
 * are gone, so n2 should take its IPs. But if n1 is the only node that can serve an IP, a doubtful
 * owner is better than none. This class finds those IPs, which the peers <i>grant</i> to n1, and
 * takes n1 out of the election for all others. StalePlanSimTest shows that.
 */
record StaleElection(SortedMap<ServiceIp, IpRanking> rankings, SortedMap<String, NodeFacts> facts) {

  /** Returns the IPs that one of {@code stale} wins although they rank last, with the winner. */
  SortedMap<ServiceIp, String> lastResorts(Set<String> stale) {
    SortedMap<ServiceIp, String> winners = new TreeMap<>();
    if (stale.isEmpty()) {
      return winners;
    }
    for (IpRanking ranking : rankings.values()) {
      // The table's own demand already lacks the nodes that yield.
      var demand =
          new Demand(ranking.ip(), ranking.service().eligibility(), ranking.demand().companions());
      String winner = Election.owner(demand, ranking.order(), facts);
      if (winner != null && stale.contains(winner)) {
        List<String> order =
            ranking.order().stream().sorted(Comparator.comparing(stale::contains)).toList();
        winner = Election.owner(demand, order, facts);
      }
      if (winner != null && stale.contains(winner)) {
        winners.put(ranking.ip(), winner);
      }
    }
    return winners;
  }

  /**
   * Returns the IPs that each stale node may own. It keeps an IP that has left the plan: Kubernetes
   * drops the endpoints of a node that it does not hear, although their Pods still serve.
   */
  SortedMap<Long, SortedSet<ServiceIp>> grants(SortedSet<String> stale, StalePeers peers) {
    SortedMap<ServiceIp, String> owners = lastResorts(stale);
    SortedMap<Long, SortedSet<ServiceIp>> grants = new TreeMap<>();
    for (String node : stale) {
      peers.of(node).asks().stream()
          .filter(ip -> !rankings.containsKey(ip))
          .forEach(ip -> owners.putIfAbsent(ip, node));
      grants.put(MemberId.hash(node), ipsOf(node, owners));
    }
    return grants;
  }

  /** Returns the nodes that are out of the election for each IP, on a node that does not yield. */
  SortedMap<ServiceIp, SortedSet<String>> refusals(SortedSet<String> yielding) {
    SortedMap<ServiceIp, SortedSet<String>> refusals = new TreeMap<>();
    if (!yielding.isEmpty()) {
      rankings.keySet().forEach(ip -> refusals.put(ip, yielding));
      refusals.keySet().removeAll(lastResorts(yielding).keySet());
    }
    return refusals;
  }

  /** The same on a node that yields, whose plan may list candidates that are none any more. */
  SortedMap<ServiceIp, SortedSet<String>> refusals(
      SortedSet<String> yielding, String self, Set<ServiceIp> granted) {
    SortedSet<String> others = new TreeSet<>(facts.keySet());
    others.remove(self);
    SortedMap<ServiceIp, SortedSet<String>> refusals = new TreeMap<>();
    rankings.keySet().forEach(ip -> refusals.put(ip, granted.contains(ip) ? others : yielding));
    return refusals;
  }

  static SortedSet<ServiceIp> ipsOf(String node, SortedMap<ServiceIp, String> owners) {
    return owners.entrySet().stream()
        .filter(entry -> entry.getValue().equals(node))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
