package dev.starling.core.ownership.placement;

import dev.starling.core.ServicePlan;
import dev.starling.election.Demand;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the same nodes for many IPs by their standings, and shares the work between the IPs. For
 * one thread.
 *
 * <p>This is where health, preference, holds and allotments change the plain order of the hash.
 * Most nodes declare nothing about a given IP, so their ranks are computed once for all such IPs.
 * After a change, only the nodes whose standing has changed are looked at again. Otherwise each
 * description of a peer would cost a pass over all nodes for all IPs.
 *
 * <p>This node may have several standings that its peers have yet to acknowledge. It goes by the
 * worst, so that it never claims an IP which a peer still keeps.
 */
public final class NodeSorter {
  private final Standings standings;
  private final String self;
  private final Collection<String> nodes;
  private final Map<Preference, NodeOrder.Ranks> ranks = new HashMap<>();
  private final Declarers all;
  private final Declarers changed;

  /** {@code changed} are the nodes whose rank may differ from that in earlier orders. */
  NodeSorter(
      Standings standings, String self, Collection<String> nodes, Collection<String> changed) {
    this.standings = standings;
    this.self = self;
    this.nodes = nodes;
    this.changed = new Declarers(changed);
    all = new Declarers(nodes);
  }

  /**
   * Sorts the nodes for an IP.
   *
   * @param plain their order without placement settings
   * @param earlier the last order for the same service and companions, which saves work
   */
  public List<String> order(
      Demand demand, ServicePlan service, List<String> plain, @Nullable List<String> earlier) {
    if (standings.isNeutral() || plain.isEmpty()) {
      return plain;
    }
    NodeOrder.Ranks shared = ranks.computeIfAbsent(standings.sharedRule(service), this::ranksBy);
    List<NodeOrder.Declared> found = new ArrayList<>(2);
    if (earlier instanceof NodeOrder known) {
      for (NodeOrder.Declared each : known.declared) {
        if (!changed.nodes.contains(each.node())) {
          found.add(each);
        }
      }
    }
    for (String node : (earlier instanceof NodeOrder ? changed : all).of(demand)) {
      found.add(worst(node, demand, service));
    }
    NodeOrder.Declared[] declared = found.toArray(new NodeOrder.Declared[found.size()]);
    if (standings.companions(demand.ip()).isEmpty()) {
      return new NodeOrder(plain, service.eligibility(), shared, declared);
    }
    // Each standing of this node may hash another IP of a together service.
    List<String> worst = List.of();
    for (Standing mine : standings.versions(self)) {
      List<String> hashed = standings.hashed(demand.ip(), plain, mine);
      List<String> order = new NodeOrder(hashed, service.eligibility(), shared, declared);
      worst = worst.isEmpty() || order.indexOf(self) > worst.indexOf(self) ? order : worst;
    }
    return worst;
  }

  private NodeOrder.Declared worst(String node, Demand demand, ServicePlan service) {
    ServiceIp ip = demand.ip();
    NodeOrder.Declared worst = null;
    for (Standing standing : standings.versions(node)) {
      // An IP that joins a service must follow the others before any node has declared it.
      int generation = standing.allotment().of(ip);
      if (demand.companions().size() > 1) {
        for (ServiceIp companion : demand.companions()) {
          generation = Math.max(generation, standing.allotment().of(companion));
        }
      }
      if (generation == Allotment.STANDBY && !standings.allots(self)) {
        // The standby withdraws in the step in which it learns that this node has no allotment.
        generation = 0;
      }
      int rank = standings.bid(node, standing, ip, service).rank(standing.held().contains(ip));
      var next = new NodeOrder.Declared(node, rank, generation);
      worst = worst == null || next.isWorseThan(worst) ? next : worst;
    }
    return Objects.requireNonNull(worst);
  }

  private NodeOrder.Ranks ranksBy(Preference rule) {
    Map<String, Integer> byNode = new HashMap<>();
    for (String node : nodes) {
      for (Standing standing : standings.versions(node)) {
        byNode.merge(node, Standings.bid(node, standing, rule).rank(false), Math::max);
      }
    }
    return new NodeOrder.Ranks(byNode, Collections.min(byNode.values()));
  }

  /** Finds the nodes whose standings name an IP or one of its companions. */
  private final class Declarers {
    /** An index pays only for many IPs. */
    private static final int SEARCHES_MAX = 16;

    private final Set<String> nodes;
    private final Map<ServiceIp, List<String>> index = new HashMap<>();
    private int searches;

    Declarers(Collection<String> nodes) {
      this.nodes = new HashSet<>(nodes);
    }

    List<String> of(Demand demand) {
      List<String> names = of(demand.ip());
      if (demand.companions().size() > 1) {
        for (ServiceIp companion : demand.companions()) {
          List<String> more = of(companion);
          if (!names.equals(more)) {
            names = Stream.concat(names.stream(), more.stream()).distinct().toList();
          }
        }
      }
      return names;
    }

    private List<String> of(ServiceIp ip) {
      if (++searches < SEARCHES_MAX) {
        return nodes.stream()
            .filter(node -> named(node).stream().anyMatch(it -> it.contains(ip)))
            .toList();
      }
      if (searches == SEARCHES_MAX) {
        nodes.forEach(node -> named(node).forEach(ips -> ips.forEach(each -> add(each, node))));
      }
      return index.getOrDefault(ip, List.of());
    }

    private List<Set<ServiceIp>> named(String node) {
      List<Set<ServiceIp>> sets = new ArrayList<>();
      for (Standing standing : standings.versions(node)) {
        sets.add(standing.entries().keySet());
        sets.add(standing.held());
        sets.add(standing.allotment().generations().keySet());
      }
      return sets;
    }

    private void add(ServiceIp ip, String node) {
      List<String> known = index.computeIfAbsent(ip, _ -> new ArrayList<>(2));
      if (known.isEmpty() || !known.getLast().equals(node)) {
        known.add(node);
      }
    }
  }
}
