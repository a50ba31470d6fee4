package dev.starling.speaker.report.overview;

import dev.starling.speaker.core.Silence;
import dev.starling.speaker.core.bgp.plan.RoutedService;
import dev.starling.speaker.core.cluster.QuorumStatus;
import dev.starling.speaker.core.explain.WhatIf;
import dev.starling.speaker.core.ownership.OwnerTable;
import dev.starling.speaker.core.restart.Grace;
import dev.starling.speaker.http.BadRequest;
import dev.starling.speaker.http.Query;
import dev.starling.speaker.status.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/** Answers {@code /api/simulate}: what becomes of each IP if some nodes die or are drained. */
final class Simulation {
  /** No router has a route to the IP. */
  static final String NO_ROUTE = "NO_ROUTE";

  private static final int LIMIT_DEFAULT = 1_000;
  private static final int LIMIT_MAX = 5_000;
  private static final int NAMES_MAX = 20;

  private final ClusterState state;
  private final SortedSet<String> down;
  private final boolean drain;
  private final int limit;
  private final WhatIf whatIf;
  private final List<JsonObject> moves = new ArrayList<>();
  private final List<JsonObject> lost = new ArrayList<>();
  private final Map<String, Integer> after = new HashMap<>();
  private int moveCount;
  private int lostCount;
  private int fewerRoutesCount;
  private boolean anyRouted;

  private Simulation(ClusterState state, Query query) {
    this.state = state;
    down = nodes(state, query.get("down"));
    drain = query.flag("drain");
    limit = query.number("limit", LIMIT_DEFAULT, LIMIT_MAX);
    whatIf = new WhatIf(state.election(), down, drain);
  }

  static JsonObject of(ClusterState state, Query query) {
    Simulation simulation = new Simulation(state, query);
    state.ips().rows().forEach(simulation::follow);
    return simulation.json();
  }

  private static SortedSet<String> nodes(ClusterState state, String list) {
    List<String> known = state.nodes().stream().map(ClusterState.Node::name).toList();
    SortedSet<String> names = new TreeSet<>(List.of(list.split("[,\\s]+", -1)));
    names.remove("");
    String offer =
        String.join(", ", known.stream().limit(NAMES_MAX).toList())
            + (known.size() > NAMES_MAX ? ", ..." : "");
    if (names.isEmpty()) {
      throw new BadRequest("name the nodes that go down; the cluster has " + offer);
    }
    for (String name : names) {
      if (!known.contains(name)) {
        throw new BadRequest("there is no node '" + name + "'; the cluster has " + offer);
      }
    }
    return names;
  }

  private void follow(IpTable.Row row) {
    OwnerTable.Wanted wanted = row.wanted();
    if (row.problem()) {
      return;
    }
    String owner = wanted == null ? null : whatIf.owner(wanted);
    String reason =
        wanted != null && owner == null ? whatIf.silence(wanted).name() : routesLost(row);
    if (owner != null) {
      after.merge(owner, 1, Integer::sum);
    }
    if (!reason.isEmpty()) {
      if (lostCount++ < limit) {
        lost.add(ip(row).with("reason", reason));
      }
    } else if (!Objects.equals(owner, row.owner())) {
      if (moveCount++ < limit) {
        moves.add(ip(row).with("to", owner));
      }
    } else if (down.stream().anyMatch(node -> state.ips().isRoutedBy(row, node))) {
      fewerRoutesCount++;
    }
  }

  /** Returns why the routers would lose the IP; empty if they would not. */
  private String routesLost(IpTable.Row row) {
    RoutedService service = state.ips().routedService(row);
    // The route of an owner-only IP follows the election.
    if (service == null || service.ownerOnly()) {
      return "";
    }
    anyRouted = true;
    List<String> nodes = state.ips().routedBy(row);
    if (!nodes.isEmpty() && down.containsAll(nodes)) {
      return NO_ROUTE;
    }
    return service.unique() && !whatIf.quorum().majority() ? Silence.NO_MAJORITY.name() : "";
  }

  private static JsonObject ip(IpTable.Row row) {
    return new JsonObject()
        .with("ip", row.ip().text())
        .with("service", row.service())
        .with("from", row.owner());
  }

  private JsonObject json() {
    IpTable ips = state.ips();
    QuorumStatus quorum = whatIf.quorum();
    return new JsonObject()
        .with("node", state.status().node())
        .with("down", down)
        .with("drain", drain)
        .with("quorum", quorum.majority())
        .with("members", quorum.members())
        .with("expected", quorum.expected())
        .with("lostCount", lostCount)
        .with("moveCount", moveCount)
        .with("fewerRoutesCount", fewerRoutesCount)
        .with(
            "unchangedCount",
            ips.rows().size() - ips.problems() - lostCount - moveCount - fewerRoutesCount)
        .with("unannouncedCount", ips.problems())
        .with("lost", lost)
        .with("moves", moves)
        .with(
            "owners",
            state.nodes().stream()
                .map(
                    node ->
                        new JsonObject()
                            .with("node", node.name())
                            .with("before", ips.ownedBy(node.name()))
                            .with("after", after.getOrDefault(node.name(), 0)))
                .toList())
        .with("notes", notes());
  }

  private List<String> notes() {
    List<String> notes = new ArrayList<>();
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
