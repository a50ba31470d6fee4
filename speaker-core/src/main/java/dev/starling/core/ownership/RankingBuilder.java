package dev.starling.core.ownership;

import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.placement.NodeSorter;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.election.Demand;
import dev.starling.election.Eligibility;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.election.Terms;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link IpRanking}s of many IPs.
 *
 * <p>For each IP it removes the nodes that must not own it, because a check excludes them or their
 * own settings lack the IP. It then sorts the others by standing, score and hash. Without the
 * first, an IP could go to a node that would never answer for it. Thousands of IPs share a few sets
 * of eligible nodes, and most orders outlast a new plan, so the builder reuses both. That keeps the
 * event loop free in a large cluster.
 */
final class RankingBuilder {
  private final List<String> nodes;
  private final Standings standings;
  private final Map<ServiceIp, SortedSet<String>> refusals;
  private final Map<ServiceIp, SortedSet<ServiceIp>> companions;
  private final Map<List<Object>, Eligibility> reduced = new HashMap<>();
  private final IdentityHashMap<Eligibility, Boolean> scored = new IdentityHashMap<>();
  private final NodeSorter sorter;

  RankingBuilder(
      List<String> nodes,
      Standings standings,
      Standings before,
      Map<ServiceIp, SortedSet<String>> refusals,
      Map<ServiceIp, SortedSet<ServiceIp>> companions) {
    this.nodes = nodes;
    this.standings = standings;
    this.refusals = refusals;
    this.companions = companions;
    sorter = standings.sorter(nodes, before);
  }

  IpRanking build(ServiceIp ip, ServicePlan service, List<String> hashed) {
    return sort(demand(ip, service), service, hashed, null);
  }

  /** Ranks the nodes again for an IP after their standings or refusals have changed. */
  IpRanking rerank(IpRanking old) {
    Demand demand = demand(old.ip(), old.service());
    boolean same = demand.equals(old.demand());
    return sort(
        same ? old.demand() : demand, old.service(), old.hashed(), same ? old.order() : null);
  }

  private IpRanking sort(
      Demand demand, ServicePlan service, List<String> hashed, @Nullable List<String> earlier) {
    List<String> plain =
        hasScores(service) ? Rendezvous.preferring(hashed, service.eligibility()) : hashed;
    return new IpRanking(service, demand, hashed, sorter.order(demand, service, plain, earlier));
  }

  /**
   * Returns an IP's ranking under a new plan. It reuses the old order of the nodes if possible,
   * because a large cluster gets a new plan every second.
   */
  IpRanking replan(IpRanking old, ServicePlan service) {
    Demand demand = demand(old.ip(), service);
    boolean alike =
        old.service().name().equals(service.name())
            && old.demand().companions().equals(demand.companions())
            && (!(hasScores(service) || hasScores(old.service()))
                || old.service().eligibility().equals(service.eligibility()));
    return alike
        ? new IpRanking(service, demand, old.hashed(), old.order())
        : build(old.ip(), service, old.hashed());
  }

  private boolean hasScores(ServicePlan service) {
    return scored.computeIfAbsent(
        service.eligibility(),
        it ->
            it instanceof Eligibility.Listed(var terms)
                && terms.values().stream().anyMatch(each -> each.score() != 0));
  }

  private Demand demand(ServiceIp ip, ServicePlan service) {
    Eligibility planned = service.eligibility();
    SortedSet<String> excluded = standings.excluded(ip);
    excluded.addAll(refusals.getOrDefault(ip, Collections.emptySortedSet()));
    Eligibility remaining =
        excluded.isEmpty()
            ? planned
            : reduced.computeIfAbsent(List.of(planned, excluded), _ -> without(planned, excluded));
    SortedSet<ServiceIp> together = standings.companions(ip);
    if (together.isEmpty()) {
      together = companions.getOrDefault(service.keyOf(ip), Collections.emptySortedSet());
    }
    return new Demand(ip, remaining, together);
  }

  private Eligibility without(Eligibility planned, SortedSet<String> excluded) {
    SortedMap<String, Terms> remaining = new TreeMap<>();
    for (String node : nodes) {
      Terms terms = planned.of(node);
      if (terms != null && !excluded.contains(node)) {
        remaining.put(node, terms);
      }
    }
    return new Eligibility.Listed(remaining);
  }
}
