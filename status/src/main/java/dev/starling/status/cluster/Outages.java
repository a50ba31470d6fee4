package dev.starling.status.cluster;

import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.core.ownership.placement.Unfitness;
import dev.starling.election.NodeFacts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the announced IPs that no node can serve. A failing check only demotes its node, so such an
 * IP keeps an owner. Whatever is not known yet counts as able to serve.
 */
final class Outages {
  private final ClusterState state;
  private final Map<String, NodeReport.Checks> checks = new HashMap<>();
  private final boolean anyDown;

  Outages(ClusterState state) {
    this.state = state;
    state.nodes().stream()
        .filter(node -> node.report() != null)
        .forEach(node -> checks.put(node.name(), node.reported().checks()));
    anyDown = checks.values().stream().anyMatch(it -> !it.down().isEmpty());
  }

  /** Returns the services of these IPs, in order. */
  List<String> services() {
    return state.ips().rows().stream()
        .filter(this::isDown)
        .map(IpTable.Row::service)
        .distinct()
        .sorted()
        .toList();
  }

  boolean isDown(IpTable.Row row) {
    if (!anyDown || row.problem() || (row.routed() >= 0 && !state.ips().knowsAllRoutes())) {
      return false;
    }
    List<String> announcers = new ArrayList<>(state.ips().routedBy(row));
    if (row.owner() != null) {
      announcers.add(row.owner());
    }
    IpRanking wanted = row.wanted();
    return announcers.stream().allMatch(node -> reportsDown(node, row.service()))
        && (wanted == null
            || state.election().facts().keySet().stream()
                .noneMatch(node -> !announcers.contains(node) && mayTakeOver(node, wanted)));
  }

  private boolean reportsDown(String node, String service) {
    NodeReport.Checks reported = checks.get(node);
    return reported != null && reported.down().contains(service);
  }

  private boolean mayTakeOver(String node, IpRanking wanted) {
    NodeFacts facts = state.election().facts().get(node);
    if (facts == null || facts.draining() || wanted.demand().eligibility().of(node) == null) {
      return false;
    }
    if (!facts.settled()) {
      return true;
    }
    if (!wanted.candidates(state.election().facts()).candidates().contains(node)
        || wanted.demand().touches(facts.lastResortFor())) {
      return false;
    }
    Standings standings = state.election().outcome().standings();
    NodeReport.Checks reported = checks.get(node);
    // A node without a result ranks like one that has failed.
    return standings.canServe(node, wanted.ip())
        || standings.unfitness(node, wanted.ip()) == Unfitness.PROBE_PENDING
        || reported == null
        || reported.untested() > 0;
  }
}
