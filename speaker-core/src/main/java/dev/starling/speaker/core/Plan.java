package dev.starling.speaker.core;

import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.election.Terms;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * What the configuration wants, as a whole.
 *
 * @param expected the nodes whose speakers ought to exist, this one's included
 * @param services the services
 * @param drain why this node is to hand its IPs over and claim none, in a word or a few; empty if
 *     it is not to
 */
public record Plan(SortedSet<String> expected, List<ServicePlan> services, String drain) {
  /**
   * Copies both collections.
   *
   * @throws IllegalArgumentException if nobody is expected: an empty list is a failed one, and must
   *     not be taken for a cluster of one
   */
  public Plan {
    if (expected.isEmpty()) {
      throw new IllegalArgumentException("nobody is expected, not even this node");
    }
    expected = Collections.unmodifiableSortedSet(new TreeSet<>(expected));
    services = List.copyOf(services);
  }

  /** One without a drain. */
  public Plan(SortedSet<String> expected, List<ServicePlan> services) {
    this(expected, services, "");
  }

  /** The IPs that are elected by each key. Services that share an IP have one key. */
  @Internal
  public Map<ServiceIp, SortedSet<ServiceIp>> ipsByKey() {
    Map<ServiceIp, SortedSet<ServiceIp>> ips = new HashMap<>();
    for (ServicePlan service : services) {
      if (service.key() != null) {
        ips.merge(service.key(), service.ips(), Plan::union);
      }
    }
    return ips;
  }

  private static SortedSet<ServiceIp> union(SortedSet<ServiceIp> one, SortedSet<ServiceIp> other) {
    SortedSet<ServiceIp> both = new TreeSet<>(one);
    both.addAll(other);
    return both;
  }

  /** The names of all links that any service names, on any node. */
  public SortedSet<String> links() {
    SortedSet<String> links = new TreeSet<>();
    // Thousands of services share few of them, and comparing two takes as long as reading one.
    Set<Eligibility> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (ServicePlan service : services) {
      if (seen.add(service.eligibility())) {
        switch (service.eligibility()) {
          case Eligibility.Anybody(Terms terms) -> links.addAll(terms.links());
          case Eligibility.Listed(SortedMap<String, Terms> nodes) ->
              nodes.values().forEach(terms -> links.addAll(terms.links()));
        }
      }
    }
    links.remove(ServicePlan.ROUTED);
    return links;
  }
}
