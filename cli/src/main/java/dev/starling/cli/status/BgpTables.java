package dev.starling.cli.status;

import dev.starling.status.node.KubernetesStatus;
import dev.starling.status.node.RoutingStatus;
import dev.starling.status.node.RoutingStatus.Route;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiConsumer;

/** The part of the status that concerns BGP and static BFD, for people. */
final class BgpTables {
  /** Beyond this the routes would push the sessions off the screen. */
  static final int ROUTES_MAX = 50;

  private final RoutingStatus bgp;

  BgpTables(RoutingStatus bgp) {
    this.bgp = bgp;
  }

  /** Gives {@code line} the name and the text of each line of the summary. */
  void summary(BiConsumer<String, String> line) {
    String port = bgp.listenPort() > 0 ? ", listens on port " + bgp.listenPort() : "";
    if (!bgp.peers().isEmpty()) {
      String id = bgp.routerId() == null ? "" : ", router ID " + bgp.routerId();
      line.accept("bgp", "AS " + bgp.localAs() + id + port);
    } else if (bgp.staticBfd().isEmpty()) {
      line.accept("bgp", "this node has no peer");
    }
    if (usesFrrK8s() && !bgp.peers().isEmpty()) {
      String state = bgp.converged() ? " is applied" : " is not confirmed";
      line.accept("frr-k8s", "FRRConfiguration " + bgp.frrConfiguration() + state);
    }
    bgp.daemons().forEach(daemon -> line.accept("frr", daemon(daemon)));
    bgp.refused().forEach(command -> line.accept("frr", "refuses " + command));
    List<Route> routes = bgp.routes();
    long announced = routes.stream().filter(Route::announced).count();
    long delivered = routes.stream().filter(Route::delivered).count();
    String lack = usesFrrK8s() ? " not sent by frr-k8s" : " without a session";
    String unsent = announced > delivered ? "; " + (announced - delivered) + lack : "";
    String scope = bgp.filtered() ? " (only those that match the filter)" : "";
    line.accept("routes", delivered + " of " + routes.size() + " announced" + unsent + scope);
    if (!bgp.peers().isEmpty()) {
      line.accept("withdrawal", fastWithdrawal(bgp.fastWithdrawal()));
    }
  }

  private boolean usesFrrK8s() {
    return !bgp.frrConfiguration().isEmpty();
  }

  /** Returns the tables, of which some may be empty. */
  List<Table> tables(boolean everyRoute) {
    return List.of(sessions(), settings(), staticBfd(), rejected(), routes(everyRoute));
  }

  /** Lists what the cluster asks for and no node announces. It is empty while BGP is off. */
  static Table notAnnounced(KubernetesStatus kubernetes) {
    Table table = new Table("NOT ANNOUNCED", "REASON", "DETAIL");
    if (kubernetes.kinds().stream().noneMatch(kind -> kind.name().equals("bgpadvertisements"))) {
      return table;
    }
    var listed = kubernetes.notAnnounced().stream().limit(ROUTES_MAX).toList();
    listed.forEach(each -> table.row(each.what(), each.reason(), each.detail()));
    return table.withRestOf(kubernetes.notAnnouncedCount());
  }

  private static String daemon(RoutingStatus.Daemon daemon) {
    String error = daemon.error();
    String state =
        daemon.connected() ? "runs" : error.isEmpty() ? "is starting" : "is missing: " + error;
    return (daemon.name() + " " + daemon.version()).strip()
        + " "
        + state
        + (daemon.restarts() > 0 ? "; restarts: " + daemon.restarts() : "");
  }

  private static String fastWithdrawal(RoutingStatus.FastWithdrawal fast) {
    return switch (fast.state()) {
      case "active" -> "fast, MED " + fast.med();
      case "waiting" ->
          "by BFD or hold time; fast withdrawal waits for " + String.join(" ", fast.waitingFor());
      default -> "by BFD or hold time; fast withdrawal is off";
    };
  }

  private Table sessions() {
    Table table =
        new Table("BGP PEER", "ADDRESS", "AS", "STATE", "FOR", "PREFIXES", "BFD", "LAST ERROR");
    for (var peer : bgp.peers()) {
      boolean up = peer.established();
      var as = peer.settings().get("as");
      table.row(
          peer.name(),
          peer.address(),
          as == null ? "" : as.value(),
          peer.state(),
          up && !usesFrrK8s() ? StatusTable.age(peer.uptimeMillis()) : "",
          up ? peer.prefixesSent() : "",
          peer.bfd() == null ? "off" : peer.bfd().state(),
          peer.lastError());
    }
    return table;
  }

  /** One row for each source of a peer's settings, with the defaults last. */
  private Table settings() {
    Table table = new Table("BGP PEER", "ORIGIN", "SET BY", "SETTINGS");
    for (var peer : bgp.peers()) {
      SequencedMap<String, List<String>> bySource = new LinkedHashMap<>();
      for (var setting : peer.settings().entrySet()) {
        RoutingStatus.Setting it = setting.getValue();
        List<String> row = bySource.computeIfAbsent(it.source(), _ -> new ArrayList<>());
        // An option that is off by default would only lengthen the row.
        if (!it.source().equals("default") || !List.of("none", "false").contains(it.value())) {
          row.add(setting.getKey() + " " + it.value());
        }
      }
      Optional.ofNullable(bySource.remove("default"))
          .ifPresent(defaults -> bySource.putLast("default", defaults));
      boolean first = true;
      for (Map.Entry<String, List<String>> source : bySource.entrySet()) {
        table.row(
            first ? peer.name() : "",
            first ? peer.origin() : "",
            source.getKey(),
            String.join(", ", source.getValue()));
        first = false;
      }
    }
    return table;
  }

  private Table staticBfd() {
    Table table = new Table("STATIC BFD", "STATE", "FOR", "SETTINGS", "LAST ERROR");
    for (var peer : bgp.staticBfd()) {
      String state = peer.session().state();
      table.row(
          peer.address(),
          state.equals("shutdown") ? "shutdown: this node does not serve" : state,
          state.equals("up") ? StatusTable.age(peer.session().uptimeMillis()) : "",
          peer.profile()
              + (peer.multihop() ? ", multihop" : "")
              + (peer.source() == null ? "" : ", source " + peer.source()),
          peer.session().diagnostic());
    }
    return table;
  }

  private Table rejected() {
    Table table = new Table("REJECTED", "REASON", "DETAIL");
    var listed = bgp.rejected();
    listed.forEach(each -> table.row(each.object(), each.reason(), each.detail()));
    return table.withRestOf(bgp.rejectedCount());
  }

  /** Lists the first routes of each state, so that a rare state is not lost among thousands. */
  private Table routes(boolean everyRoute) {
    Map<String, List<Route>> byState = new LinkedHashMap<>();
    List<Route> all = bgp.routes();
    all.forEach(route -> byState.computeIfAbsent(state(route), _ -> new ArrayList<>()).add(route));
    Table table = new Table("ROUTE", "SERVICE", "TO", "STATE");
    if (everyRoute || all.size() <= ROUTES_MAX) {
      all.forEach(route -> row(table, route));
      return table;
    }
    int share = Math.max(1, ROUTES_MAX / byState.size());
    byState.forEach(
        (state, routes) -> {
          routes.stream().limit(share).forEach(route -> row(table, route));
          if (routes.size() > share) {
            table.row("and " + (routes.size() - share) + " more", "(see -o json)", "", state);
          }
        });
    return table;
  }

  private void row(Table table, Route route) {
    String ip = route.ip();
    String hostRoute = ip + (ip.contains(":") ? "/128" : "/32");
    List<String> prefixes = List.copyOf(route.prefixes());
    boolean plain = prefixes.isEmpty() || prefixes.equals(List.of(hostRoute));
    List<String> to = new ArrayList<>(route.peers());
    if (route.isStatic()) {
      to.add("static");
    }
    table.row(
        ip + (plain ? "" : " as " + String.join(" ", prefixes)),
        route.service(),
        String.join(" ", to),
        state(route));
  }

  private String state(Route route) {
    if (!route.announced()) {
      return "withheld: " + route.why();
    }
    if (route.delivered()) {
      return "announced";
    }
    return route.peers().isEmpty() && !route.isStatic()
        ? "announced, but this node has no peer for it"
        : "announced, but " + (usesFrrK8s() ? "frr-k8s has not sent it" : "no session is up");
  }
}
