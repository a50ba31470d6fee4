package dev.starling.core.ownership.spread;

import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.election.Eligibility;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Which member has which IPs at one moment, and how many, as their allotments declare it. The even
 * spread makes each of its choices from such a snapshot.
 *
 * <p>It counts what is declared, and not what this node's own election says, so members with the
 * same descriptions agree. Otherwise they would undo each other's choices. IPs that must share an
 * owner count as one {@link Unit}.
 */
final class Distribution {
  /** In the order of their IPs. */
  final List<Unit> units = new ArrayList<>();

  /** The members, by name. */
  final List<String> nodes;

  private final List<Candidates> candidacies = new ArrayList<>();
  private final int[] loads;
  private boolean hasUnknownIps;

  Distribution(
      Collection<IpRanking> rankings, SortedMap<String, NodeFacts> facts, Standings standings) {
    nodes = List.copyOf(facts.keySet());
    loads = new int[nodes.size()];
    Map<ServiceIp, Unit> byIp = group(rankings, List.copyOf(facts.values()), standings);
    for (int i = 0; i < loads.length; i++) {
      for (var declared : standings.allotment(nodes.get(i)).generations().entrySet()) {
        Unit unit = byIp.get(declared.getKey());
        if (unit == null) {
          hasUnknownIps = true;
        } else {
          unit.declaredBy(nodes, i, declared.getValue());
        }
      }
    }
    for (Unit unit : units) {
      if (unit.owner != Unit.NONE && unit.candidates.best.length > 0) {
        loads[unit.owner]++;
      }
    }
  }

  private Map<ServiceIp, Unit> group(
      Collection<IpRanking> rankings, List<NodeFacts> members, Standings standings) {
    List<NodeFacts> impaired =
        members.stream().filter(it -> !it.lastResortFor().isEmpty()).toList();
    IdentityHashMap<Eligibility, Map<Object, Candidates>> known = new IdentityHashMap<>();
    Map<ServiceIp, Unit> byIp = HashMap.newHashMap(rankings.size());
    for (IpRanking ranking : rankings) {
      if (byIp.containsKey(ranking.ip())) {
        continue;
      }
      Object key = standings.rankKey(ranking.ip(), ranking.service());
      if (!impaired.isEmpty()) {
        key =
            List.of(
                key,
                impaired.stream().map(it -> ranking.demand().touches(it.lastResortFor())).toList());
      }
      Map<Object, Candidates> alike =
          known.computeIfAbsent(ranking.demand().eligibility(), _ -> new HashMap<>());
      Candidates candidates = alike.get(key);
      if (candidates == null) {
        candidates = new Candidates(ranking, members, standings);
        alike.put(key, candidates);
        candidacies.add(candidates);
      }
      var unit = new Unit(ranking, candidates);
      units.add(unit);
      byIp.put(ranking.ip(), unit);
      if (ranking.demand().companions().size() > 1) {
        ranking.demand().companions().forEach(ip -> byIp.putIfAbsent(ip, unit));
      }
    }
    return byIp;
  }

  /** Returns the number of units of each member, as a copy. */
  int[] loads() {
    return loads.clone();
  }

  /** Whether a member declares an IP that this node's plan lacks, and so counts differently. */
  boolean hasUnknownIps() {
    return hasUnknownIps;
  }

  /** Returns a number for each member, which is equal for members with the same candidacy. */
  int[] candidacyGroups() {
    List<BitSet> byNode = Stream.generate(BitSet::new).limit(loads.length).toList();
    for (int i = 0; i < candidacies.size(); i++) {
      for (int node : candidacies.get(i).eventual) {
        byNode.get(node).set(i);
      }
    }
    return byNode.stream().mapToInt(byNode::indexOf).toArray();
  }
}
