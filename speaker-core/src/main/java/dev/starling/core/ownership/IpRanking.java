package dev.starling.core.ownership;

import dev.starling.core.ServicePlan;
import dev.starling.election.Demand;
import dev.starling.election.Election;
import dev.starling.election.NodeFacts;
import dev.starling.election.Ranking;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The order of the nodes for one IP. It names the winner and the successor for any set of members.
 *
 * <p>Every node computes the same order, and it does not depend on which nodes are alive. So when
 * n1 dies, each survivor only looks for the first remaining candidate. They all find n2, with no
 * message and no hashing, and no IP of another node moves.
 *
 * @param demand which nodes may own the IP, without those that refuse it or fail its checks
 * @param hashed all nodes in the order of their hashes
 * @param order the same nodes, best first: by standing (health, preference and failback), then by
 *     their allotment, then by score, then by hash
 */
public record IpRanking(
    ServicePlan service, Demand demand, List<String> hashed, List<String> order) {
  public ServiceIp ip() {
    return demand.ip();
  }

  /** Returns the first candidate among the nodes of {@code facts}, or null if there is none. */
  public @Nullable String winner(SortedMap<String, NodeFacts> facts) {
    return Election.owner(demand, order, facts);
  }

  /** Returns the first candidate that passes a test, or null. */
  public @Nullable String winner(SortedMap<String, NodeFacts> facts, Predicate<String> test) {
    return Election.owner(demand, order.stream().filter(test).toList(), facts);
  }

  /** Returns the winner if {@code node} were gone, or null if no other node is a candidate. */
  public @Nullable String successor(String node, SortedMap<String, NodeFacts> facts) {
    String winner = winner(facts);
    if (!node.equals(winner)) {
      return winner;
    }
    return winner(facts, it -> !it.equals(node));
  }

  /** Whether {@code node} ranks before {@code other}, be they candidates or not. */
  public boolean precedes(String node, String other) {
    return order.stream().takeWhile(it -> !it.equals(other)).anyMatch(node::equals);
  }

  /** Returns all candidates, best first, and why each other node is excluded. */
  public Ranking candidates(SortedMap<String, NodeFacts> facts) {
    return Election.rank(demand, order, facts);
  }
}
