package dev.starling.core.ownership;

import dev.starling.election.Demand;
import dev.starling.election.Election;
import dev.starling.election.Eligibility;
import dev.starling.election.NodeFacts;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the winners of many IPs, faster than one {@link Election} for each.
 *
 * <p>During a failover, the survivors elect every IP before they announce any. Thousands of IPs
 * have the same eligible nodes, so this class tests each node once for each such set. It then only
 * looks for the first of those nodes in an IP's order. The result is the same; without this class,
 * a failover of many IPs would take longer. A node that has lost a subnet is only a last resort for
 * some IPs, so there the full election decides.
 */
final class Winners {
  /** The most cached candidate sets. With the traffic policy Local, each IP may need its own. */
  private static final int CACHED_MAX = 128;

  private final SortedMap<String, NodeFacts> facts;
  private final Set<String> impaired = new HashSet<>();

  /** For each eligibility, the nodes that may own its IPs, at least as a last resort. */
  private final IdentityHashMap<Eligibility, Set<String>> candidates = new IdentityHashMap<>();

  Winners(SortedMap<String, NodeFacts> facts) {
    this.facts = facts;
    facts.values().stream()
        .filter(it -> !it.lastResortFor().isEmpty())
        .forEach(it -> impaired.add(it.node()));
  }

  /** Returns the same result as {@link Election#owner}. */
  @Nullable String of(IpRanking ranking) {
    Demand demand = ranking.demand();
    Set<String> nodes = candidates.get(demand.eligibility());
    if (nodes == null) {
      if (candidates.size() == CACHED_MAX) {
        return ranking.winner(facts);
      }
      nodes = new HashSet<>(facts.keySet());
      nodes.removeIf(node -> Election.owner(demand, List.of(node), facts) == null);
      candidates.put(demand.eligibility(), nodes);
    }
    for (int i = 0; !nodes.isEmpty() && i < ranking.order().size(); i++) {
      String node = ranking.order().get(i);
      if (nodes.contains(node)) {
        return impaired.contains(node) ? ranking.winner(facts) : node;
      }
    }
    return null;
  }
}
