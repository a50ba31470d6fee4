package dev.starling.kube.plan.bgp;

import dev.starling.core.ServicePlan;
import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.kube.model.Admissions;
import dev.starling.kube.model.Candidate;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.NodeExclusion;
import dev.starling.kube.model.Pools;
import dev.starling.kube.model.ServiceScope;
import dev.starling.kube.model.Snapshot;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What one list of {@link RouteRule}s means for the Services of a pool that match exactly these
 * rules: which nodes may announce them, and which advertisements this node sends.
 *
 * <p>Working that out matches every rule against every node. Thousands of Services usually match
 * the same few rules, so they share one scope, and its lists. A scope for each Service would make
 * the time and heap of a plan grow with Services times nodes. {@code
 * ServiceRoutesTest.tenThousandServicesShareTheirObjectsAndAnUnchangedPlanIsTheSame} shows the
 * sharing.
 */
final class RouteScope {
  private static final Candidate ROUTED =
      new Candidate(0, new TreeSet<>(List.of(ServicePlan.ROUTED)));

  private final ServiceScope nodes;
  private final List<RouteRule> own;
  private final List<Advertisement> advertisements;
  private final Map<SortedSet<String>, ServiceScope> localScopes = new HashMap<>();

  RouteScope(List<RouteRule> rules, Snapshot snapshot, Admissions admissions, Round round) {
    own = rules.stream().filter(rule -> rule.nodes().matches(round.labels())).toList();
    advertisements =
        List.copyOf(
            own.stream()
                .map(RouteRule::advertisement)
                .filter(Objects::nonNull)
                .distinct()
                .toList());
    SortedMap<String, Candidate> candidates = new TreeMap<>();
    SortedMap<String, NodeExclusion> excluded = new TreeMap<>();
    boolean selectsNode = false;
    for (ServiceScope.KnownNode known : admissions.nodes().values()) {
      KubeNode node = snapshot.nodes().get(known.name());
      boolean selected =
          node != null && rules.stream().anyMatch(rule -> rule.nodes().matches(node.labels()));
      selectsNode |= selected;
      if (known.exclusion() != null) {
        excluded.put(known.name(), known.exclusion());
      } else if (selected) {
        candidates.put(known.name(), ROUTED);
      } else {
        excluded.put(known.name(), NodeExclusion.NO_MATCHING_ADVERTISEMENT);
      }
    }
    nodes = new ServiceScope(candidates, excluded, selectsNode);
  }

  /** Returns the nodes that may announce, whatever their endpoints. */
  ServiceScope nodes() {
    return nodes;
  }

  /** Returns the nodes that may announce a Service with a local traffic policy. */
  ServiceScope nodesAmong(SortedSet<String> withEndpoint) {
    return localScopes.computeIfAbsent(withEndpoint, nodes::local);
  }

  boolean selectsThisNode() {
    return !own.isEmpty();
  }

  /** Returns the advertisements that select this node. */
  List<Advertisement> advertisements() {
    return advertisements;
  }

  /** Whether a router learns of the IP from this node. */
  boolean reachesRouter(ServiceIp ip, List<Neighbor> neighbors) {
    for (RouteRule rule : own) {
      Advertisement advertisement = rule.advertisement();
      if (advertisement == null) {
        return true;
      }
      for (Neighbor neighbor : neighbors) {
        if (advertisement.export().reaches(neighbor, ip.isIpv6())) {
          return true;
        }
      }
    }
    return false;
  }

  /** Reports each rule whose local preference is overridden. Its routes are still announced. */
  void reportConflicts(Pools.Pool pool, Rejections rejections) {
    for (RouteRule rule : own) {
      own.stream()
          .filter(other -> losesTo(rule.advertisement(), other.advertisement(), pool))
          .findFirst()
          .ifPresent(
              other ->
                  rejections.fault(
                      rule.title(),
                      "localPrefConflict",
                      "spec.localPref: the higher value of %s applies to the prefixes of the pool %s"
                          .formatted(other.title(), pool.name())));
    }
  }

  static boolean losesTo(
      @Nullable Advertisement one, @Nullable Advertisement other, Pools.Pool pool) {
    if (one == null || other == null || preference(one) >= preference(other)) {
      return false;
    }
    Set<String> peers = one.export().peers();
    Set<String> otherPeers = other.export().peers();
    return (peers.isEmpty() || otherPeers.isEmpty() || !Collections.disjoint(peers, otherPeers))
        && pool.ranges().stream()
            .anyMatch(
                range ->
                    range.first().isIpv6()
                        ? one.lengthV6() == other.lengthV6()
                        : one.lengthV4() == other.lengthV4());
  }

  private static long preference(Advertisement advertisement) {
    return Objects.requireNonNullElse(advertisement.export().localPref(), 0L);
  }
}
