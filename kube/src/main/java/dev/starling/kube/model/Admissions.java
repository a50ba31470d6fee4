package dev.starling.kube.model;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A {@link Resolution} for layer 2, with the intermediate results that the other planners build on.
 * The BGP planner takes its Services, pools and nodes from here. If it checked them itself, it
 * could route an IP that layer 2 refuses, such as a node's own address.
 *
 * @param services the oldest first
 * @param nodes the asking node has no exclusion here
 */
public record Admissions(
    Resolution resolution,
    List<Admitted> services,
    List<Pools.Pool> pools,
    Endpoints endpoints,
    SortedMap<String, ServiceScope.KnownNode> nodes) {
  /**
   * Returns what {@code node} needs for its routes, from admissions for a name that no Node has. It
   * gets its own exclusion. The verdicts for layer 2 remain those of the other nodes.
   */
  public Admissions seenFrom(String node) {
    ServiceScope.KnownNode known = nodes.get(node);
    if (known == null || known.exclusion() == null || known.exclusion() == NodeExclusion.NO_NODE) {
      return this;
    }
    SortedMap<String, ServiceScope.KnownNode> exempted = new TreeMap<>(nodes);
    exempted.put(node, new ServiceScope.KnownNode(node, null));
    var own =
        new Resolution(
            resolution.services(),
            resolution.shared(),
            resolution.peers(),
            known.exclusion(),
            resolution.faults());
    return new Admissions(own, services, pools, endpoints, exempted);
  }
}
