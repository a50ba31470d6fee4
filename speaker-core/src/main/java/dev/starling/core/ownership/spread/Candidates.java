package dev.starling.core.ownership.spread;

import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.election.Election;
import dev.starling.election.NodeFacts;
import dev.starling.election.Terms;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The candidates for an IP, in tiers of equal health, preference and score. A node is its index in
 * the sorted list of members. Many IPs share one object.
 *
 * <p>The even spread may only choose within the best tier, because the election puts health and
 * {@code prefer} before it. Suppose that n3 is empty because it fails its checks. Without the
 * tiers, it would keep declaring IPs that it cannot win, and the healthy nodes would stay uneven.
 */
final class Candidates {
  private record Ranked(int node, int rank, long score) {}

  private static final Comparator<Ranked> ORDER =
      Comparator.comparingInt(Ranked::rank).thenComparing(Ranked::score, Comparator.reverseOrder());

  /** The nodes that rank first now. */
  final int[] best;

  /** The nodes that rank first once every failback time has passed. */
  final int[] eventual;

  /** Those of {@link #eventual} that can take the IP from a live owner. */
  final int[] takers;

  private final int[] second;

  Candidates(IpRanking ranking, List<NodeFacts> members, Standings standings) {
    List<Ranked> now = new ArrayList<>();
    List<Ranked> later = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      String node = members.get(i).node();
      Terms terms = ranking.demand().eligibility().of(node);
      if (terms != null && Election.isCandidate(ranking.demand(), members.get(i))) {
        now.add(
            new Ranked(
                i, standings.rank(node, ranking.ip(), ranking.service(), false), terms.score()));
        later.add(
            new Ranked(
                i, standings.rank(node, ranking.ip(), ranking.service(), true), terms.score()));
      }
    }
    best = takeBest(now);
    second = takeBest(now);
    eventual = takeBest(later);
    takers =
        Arrays.stream(eventual)
            .filter(
                i -> standings.canFailBack(members.get(i).node(), ranking.ip(), ranking.service()))
            .toArray();
  }

  private static int[] takeBest(List<Ranked> nodes) {
    if (nodes.isEmpty()) {
      return new int[0];
    }
    Ranked first = Collections.min(nodes, ORDER);
    Predicate<Ranked> equal = each -> each.rank == first.rank && each.score == first.score;
    int[] tier = nodes.stream().filter(equal).mapToInt(Ranked::node).toArray();
    nodes.removeIf(equal);
    return tier;
  }

  /** Returns the tier that follows a failed owner. It may still list that owner. */
  int[] successorsOf(int owner) {
    return best.length == 1 && best[0] == owner ? second : best;
  }

  static boolean has(int[] tier, int node) {
    return Arrays.binarySearch(tier, node) >= 0;
  }
}
