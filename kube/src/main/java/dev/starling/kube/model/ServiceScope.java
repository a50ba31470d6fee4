package dev.starling.kube.model;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The nodes on which the Services that match one set of advertisements may be announced. If one
 * advertisement selects n1 and another n2, both are candidates. Every other node is listed with its
 * reason, which {@code starling why} prints.
 *
 * <p>The maps have an entry for each node, so Services with the same advertisements share one
 * scope. A copy for each Service would not fit the heap in a large cluster.
 *
 * @param selectsNode whether any of the advertisements selects a node, excluded or not
 */
public record ServiceScope(
    SortedMap<String, Candidate> candidates,
    SortedMap<String, NodeExclusion> excluded,
    boolean selectsNode) {

  /**
   * The union of what the advertisements select; scores add up.
   *
   * @param nodes every node, with the reason that excludes it by itself or null
   */
  public static ServiceScope of(
      Collection<AppliedAdvertisement> ads, SortedMap<String, KnownNode> nodes) {
    SortedMap<String, Candidate> candidates = new TreeMap<>();
    SortedMap<String, NodeExclusion> excluded = new TreeMap<>();
    boolean selectsNode = false;
    for (KnownNode node : nodes.values()) {
      List<AppliedAdvertisement> own =
          ads.stream().filter(ad -> ad.scores().containsKey(node.name())).toList();
      selectsNode |= !own.isEmpty();
      Candidate candidate = candidate(node.name(), own);
      if (node.exclusion() != null) {
        excluded.put(node.name(), node.exclusion());
      } else if (own.isEmpty()) {
        excluded.put(node.name(), NodeExclusion.NO_MATCHING_ADVERTISEMENT);
      } else if (candidate.interfaces() != null && candidate.interfaces().isEmpty()) {
        excluded.put(node.name(), NodeExclusion.NO_INTERFACE);
      } else {
        candidates.put(node.name(), candidate);
      }
    }
    return new ServiceScope(
        Collections.unmodifiableSortedMap(candidates),
        Collections.unmodifiableSortedMap(excluded),
        selectsNode);
  }

  /** Restricts the scope to the nodes with an endpoint, for the traffic policy {@code Local}. */
  public ServiceScope local(SortedSet<String> nodesWithEndpoint) {
    SortedMap<String, Candidate> left = new TreeMap<>(candidates);
    SortedMap<String, NodeExclusion> more = new TreeMap<>(excluded);
    left.keySet().retainAll(nodesWithEndpoint);
    for (String node : candidates.keySet()) {
      if (!left.containsKey(node)) {
        more.put(node, NodeExclusion.NO_LOCAL_ENDPOINT);
      }
    }
    return new ServiceScope(
        Collections.unmodifiableSortedMap(left),
        Collections.unmodifiableSortedMap(more),
        selectsNode);
  }

  private static Candidate candidate(String node, List<AppliedAdvertisement> ads) {
    long score = 0;
    SortedSet<String> names = new TreeSet<>();
    boolean all = false;
    for (AppliedAdvertisement ad : ads) {
      score += ad.scores().getOrDefault(node, 0L);
      all |= ad.interfaces() == null;
      names.addAll(ad.interfaces() == null ? List.of() : ad.interfaces());
    }
    return new Candidate(score, all ? null : names);
  }

  /** A node, and why it may announce nothing, or null. */
  public record KnownNode(String name, @Nullable NodeExclusion exclusion) {}
}
