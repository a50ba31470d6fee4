package dev.starling.core;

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

/**
 * The nodes and services that the configuration asks for.
 *
 * @param expected the nodes that should run a speaker, including this one
 * @param services the services
 * @param drain a short reason why this node must hand its IPs over and claim none; empty if it need
 *     not
 * @param voteOnly whether this node only counts for the quorum, and knows none of the services
 */
public record Plan(
    SortedSet<String> expected, List<ServicePlan> services, String drain, boolean voteOnly) {
  /**
   * Copies both collections.
   *
   * @throws IllegalArgumentException if no node is expected: an empty list means that the listing
   *     failed, and must not pass for a cluster of one
   */
  public Plan {
    if (expected.isEmpty()) {
      throw new IllegalArgumentException("nobody is expected, not even this node");
    }
    expected = Collections.unmodifiableSortedSet(new TreeSet<>(expected));
    services = List.copyOf(services);
  }

  /** Creates the plan of a node that may serve. */
  public Plan(SortedSet<String> expected, List<ServicePlan> services, String drain) {
    this(expected, services, drain, /* voteOnly= */ false);
  }

  /** Creates a plan without a drain. */
  public Plan(SortedSet<String> expected, List<ServicePlan> services) {
    this(expected, services, "");
  }

  /** Returns the IPs of each election key. Services that share an IP have the same key. */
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

  /** Returns the names of all links that any service names, on any node. */
  public SortedSet<String> links() {
    SortedSet<String> links = new TreeSet<>();
    // Thousands of services share a few eligibilities, and equals() costs as much as reading one.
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
