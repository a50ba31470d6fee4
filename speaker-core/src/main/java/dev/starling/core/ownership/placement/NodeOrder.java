package dev.starling.core.ownership.placement;

import dev.starling.election.Eligibility;
import dev.starling.election.Terms;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The nodes for one IP, best first: by rank, then by score, then by the generation in their
 * allotments, and then in the order of the hash. Any thread may read it.
 *
 * <p>A change of one node's standing can affect every IP, and an election mostly reads only the
 * first node of each. So this list finds the first in one pass, and sorts the others on demand.
 * Sorting them all at once would delay a failover in a large cluster. NodeSorterTest checks the
 * order.
 */
final class NodeOrder extends AbstractList<String> {
  /** The rank of each node for the IPs that it declares nothing about; many IPs share one. */
  record Ranks(Map<String, Integer> byNode, int best) {}

  /** What one node declares about the IP. A lower rank wins, and then a higher generation. */
  record Declared(String node, int rank, int generation) {
    boolean isWorseThan(Declared other) {
      return rank != other.rank ? rank > other.rank : generation < other.generation;
    }
  }

  private final List<String> plain;
  private final Eligibility scores;
  private final Ranks ranks;
  final Declared[] declared;
  private final String first;

  /** Immutable, so a race only repeats the work. */
  private @Nullable List<String> sorted;

  /** {@code plain} is sorted by score and hash, and is not empty. */
  NodeOrder(List<String> plain, Eligibility scores, Ranks ranks, Declared[] declared) {
    this.plain = plain;
    this.scores = scores;
    this.ranks = ranks;
    this.declared = declared;
    first = findFirst();
  }

  private String findFirst() {
    Declared best = of(plain.getFirst());
    for (int i = 1; i < plain.size() && best.rank > ranks.best; i++) {
      Declared next = of(plain.get(i));
      best = next.rank < best.rank ? next : best;
    }
    for (Declared next : declared) {
      int order = compare(next, best);
      if (order < 0 || (order == 0 && plain.indexOf(next.node) < plain.indexOf(best.node))) {
        best = next;
      }
    }
    return best.node;
  }

  private Declared of(String node) {
    for (Declared each : declared) {
      if (each.node.equals(node)) {
        return each;
      }
    }
    return new Declared(node, Objects.requireNonNull(ranks.byNode.get(node)), 0);
  }

  /** Returns 0 if the plain order decides. */
  private int compare(Declared one, Declared other) {
    if (one.rank != other.rank || one.generation == other.generation) {
      return Integer.compare(one.rank, other.rank);
    }
    int byScore = Long.compare(score(other), score(one));
    return byScore != 0 ? byScore : Integer.compare(other.generation, one.generation);
  }

  private long score(Declared of) {
    Terms terms = scores.of(of.node);
    return terms == null ? 0 : terms.score();
  }

  private List<String> sort() {
    // An insertion sort is stable, and few nodes are out of place.
    Declared[] all = new Declared[plain.size()];
    for (int i = 0; i < all.length; i++) {
      Declared next = of(plain.get(i));
      int at = i;
      for (; at > 0 && compare(next, all[at - 1]) < 0; at--) {
        all[at] = all[at - 1];
      }
      all[at] = next;
    }
    String[] nodes = new String[all.length];
    Arrays.setAll(nodes, i -> all[i].node);
    List<String> order = List.of(nodes);
    return order.equals(plain) ? plain : order;
  }

  @Override
  public String get(int index) {
    if (index == 0) {
      return first;
    }
    List<String> all = sorted;
    if (all == null) {
      all = sort();
      sorted = all;
    }
    return all.get(index);
  }

  @Override
  public int size() {
    return plain.size();
  }
}
