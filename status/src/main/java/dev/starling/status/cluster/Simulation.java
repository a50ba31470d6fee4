package dev.starling.status.cluster;

import dev.starling.core.Silence;
import dev.starling.core.absence.restart.Grace;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.core.pipeline.explain.WhatIf;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.status.json.FeatureFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;

/** Answers {@code /api/simulate}: what becomes of each IP if some nodes die or are drained. */
public final class Simulation {
  /** No router has a route to the IP. */
  static final String NO_ROUTE = "NO_ROUTE";

  /** The next owner fails its checks or its probes, or has no ready Pod. */
  public static final String CANNOT_SERVE = "CANNOT_SERVE";

  public static final int LIMIT_DEFAULT = 1_000;
  public static final int LIMIT_MAX = 5_000;

  private final ClusterState state;
  private final SortedSet<String> down;
  private final boolean drain;
  private final int limit;
  private final WhatIf whatIf;
  private final List<FeatureForecast> features;
  private final List<Forecast.Change> moves = new ArrayList<>();
  private final List<Forecast.Change> lost = new ArrayList<>();
  private final Map<String, Integer> after = new HashMap<>();
  private int moveCount;
  private int lostCount;
  private int fewerRoutesCount;
  private boolean anyRouted;

  private Simulation(ClusterState state, SortedSet<String> down, boolean drain, int limit) {
    this.state = state;
    this.down = down;
    this.drain = drain;
    this.limit = limit;
    whatIf = new WhatIf(state.election(), down, drain);
    var scenario = new FeatureForecast.Scenario(down, drain, limit);
    features = state.features().stream().map(it -> it.forecast(scenario)).toList();
  }

  /** Lists at most {@code limit} lost IPs, and as many moves. */
  public static Forecast of(ClusterState state, SortedSet<String> down, boolean drain, int limit) {
    Simulation simulation = new Simulation(state, down, drain, limit);
    state.ips().rows().forEach(simulation::follow);
    return simulation.forecast();
  }

  private void follow(IpTable.Row row) {
    IpRanking wanted = row.wanted();
    if (row.problem()) {
      return;
    }
    String owner = wanted == null ? null : whatIf.owner(wanted);
    String reason = "";
    RoutedService routed = state.ips().routedService(row);
    if (wanted != null && owner == null) {
      reason = whatIf.silence(wanted).name();
    } else if (routed != null && !routed.ownerOnly()) {
      // The route of an owner-only IP follows the election.
      anyRouted = true;
      reason = routesLost(row, routed);
    }
    if (reason.isEmpty() && owner != null && endsService(row, owner)) {
      reason = CANNOT_SERVE;
    }
    if (owner != null) {
      after.merge(owner, 1, Integer::sum);
    }
    if (reason.isEmpty()) {
      features.forEach(it -> it.follow(row, owner));
    }
    if (!reason.isEmpty()) {
      if (lostCount++ < limit) {
        lost.add(
            new Forecast.Change(
                row.ip().text(),
                row.service(),
                row.owner(),
                reason.equals(CANNOT_SERVE) ? Objects.requireNonNull(owner) : "",
                reason));
      }
    } else if (owner != null && !owner.equals(row.owner())) {
      if (moveCount++ < limit) {
        moves.add(new Forecast.Change(row.ip().text(), row.service(), row.owner(), owner, ""));
      }
    } else if (down.stream().anyMatch(node -> state.ips().isRoutedBy(row, node))) {
      fewerRoutesCount++;
    }
  }

  private boolean endsService(IpTable.Row row, String next) {
    Standings standings = state.election().outcome().standings();
    return row.owner() != null
        && standings.canServe(row.owner(), row.ip())
        && !standings.canServe(next, row.ip());
  }

  /** Returns why the routers would lose the IP; empty if they would not. */
  private String routesLost(IpTable.Row row, RoutedService service) {
    List<String> nodes = state.ips().routedBy(row);
    if (!nodes.isEmpty() && down.containsAll(nodes)) {
      return NO_ROUTE;
    }
    return service.unique() && !whatIf.quorum().hasQuorum() ? Silence.NO_MAJORITY.name() : "";
  }

  private Forecast forecast() {
    IpTable ips = state.ips();
    QuorumStatus quorum = whatIf.quorum();
    return new Forecast(
        state.status().node(),
        List.copyOf(down),
        drain,
        quorum.hasQuorum(),
        quorum.members(),
        quorum.expected(),
        lostCount,
        moveCount,
        fewerRoutesCount,
        ips.rows().size() - ips.problems() - lostCount - moveCount - fewerRoutesCount,
        ips.problems(),
        lost,
        moves,
        state.nodes().stream()
            .map(
                node ->
                    new Forecast.Owner(
                        node.name(), ips.ownedBy(node.name()), after.getOrDefault(node.name(), 0)))
            .toList(),
        notes(),
        FeatureFields.of(features, FeatureForecast::fields));
  }

  private List<String> notes() {

    if (state.isStarting()) {
      return List.of(
          state.status().node() + " is starting and knows no owners yet, so ask another node.");
    }
    List<String> notes = new ArrayList<>();
    features.forEach(it -> notes.addAll(it.consequences()));
    for (String node : down) {
      if (state.nodes().stream()
          .anyMatch(it -> it.name().equals(node) && it.state().equals("DOWN"))) {
        notes.add(node + " is down already.");
      }
    }
    for (Grace grace : state.election().graces()) {
      if (!down.contains(grace.node())) {
        notes.add(
            grace.node()
                + " keeps its IPs while its speaker restarts, and does not count for the quorum.");
      }
    }
    if (moveCount > 0) {
      features.forEach(it -> notes.addAll(it.choiceOfOwners()));
    }
    if (state.isOfVoter()) {
      notes.add(state.status().node() + " only votes and knows no IP, so ask another node.");
    }
    if (!state.status().majority()) {
      notes.add(
          state.status().node() + " has no quorum now, and knows only its side of a partition.");
    }
    if (!drain && whatIf.quorum().members() == 1 && whatIf.quorum().isAlone()) {
      notes.add("The last node announces only while its witness, by default its gateway, answers.");
    }
    if (anyRouted && !state.ips().knowsAllRoutes()) {
      notes.add("Some members have not reported their routes, and count as having none.");
    }
    if (!drain && state.nodes().stream().anyMatch(ClusterState.Node::isOnKubernetes)) {
      notes.add(
          "Pods on these nodes are not simulated: an IP that moves may be left without endpoints.");
    }
    return notes;
  }
}
