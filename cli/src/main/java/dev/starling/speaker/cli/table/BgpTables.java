package dev.starling.speaker.cli.table;

import dev.starling.speaker.status.json.JsonTree;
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

  private final JsonTree bgp;

  BgpTables(JsonTree bgp) {
    this.bgp = bgp;
  }

  /** Gives {@code line} the name and the text of each line of the summary. */
  void summary(BiConsumer<String, String> line) {
    if (bgp.names().isEmpty()) {
      return;
    }
    String port = bgp.number("listenPort") > 0 ? ", listens on port " + bgp.text("listenPort") : "";
    if (!bgp.objects("peers").isEmpty()) {
      line.accept(
          "bgp", "AS " + bgp.text("localAs") + ", router ID " + bgp.text("routerId") + port);
    } else if (bgp.objects("staticBfd").isEmpty()) {
      line.accept("bgp", "this node has no peer");
    }
    bgp.objects("daemons").forEach(daemon -> line.accept("frr", daemon(daemon)));
    bgp.texts("refused").forEach(command -> line.accept("frr", "refuses " + command));
    List<JsonTree> routes = bgp.objects("routes");
    long announced = routes.stream().filter(route -> route.flag("announced")).count();
    long delivered = routes.stream().filter(route -> route.flag("delivered")).count();
    String unsent =
        announced > delivered ? "; " + (announced - delivered) + " without a session" : "";
    String scope = bgp.flag("filtered") ? " (only those that match the filter)" : "";
    line.accept("routes", delivered + " of " + routes.size() + " announced" + unsent + scope);
    if (!bgp.objects("peers").isEmpty()) {
      line.accept("withdrawal", fastWithdrawal(bgp.object("fastWithdrawal")));
    }
  }

  /** Returns the tables, of which some may be empty. */
  List<Table> tables(boolean everyRoute) {
    return List.of(sessions(), settings(), staticBfd(), rejected(), routes(everyRoute));
  }

  /** Lists what the cluster asks for and no node announces. It is empty while BGP is off. */
  static Table notAnnounced(JsonTree kubernetes) {
    Table table = new Table("NOT ANNOUNCED", "REASON", "DETAIL");
    if (kubernetes.objects("kinds").stream()
        .noneMatch(kind -> kind.text("name").equals("bgpadvertisements"))) {
      return table;
    }
    List<JsonTree> listed = kubernetes.objects("notAnnounced").stream().limit(ROUTES_MAX).toList();
    listed.forEach(each -> table.row(each.text("what"), each.text("reason"), each.text("detail")));
    long more = (long) kubernetes.number("notAnnouncedCount") - listed.size();
    if (more > 0) {
      table.row("and " + more + " more", "", "");
    }
    return table;
  }

  private static String daemon(JsonTree daemon) {
    String error = daemon.text("error");
    String state =
        daemon.flag("connected")
            ? "runs"
            : error.isEmpty() ? "is starting" : "is missing: " + error;
    return (daemon.text("name") + " " + daemon.text("version")).strip()
        + " "
        + state
        + (daemon.number("restarts") > 0 ? "; restarts: " + daemon.text("restarts") : "");
  }

  private static String fastWithdrawal(JsonTree fast) {
    return switch (fast.text("state")) {
      case "active" -> "fast, MED " + fast.text("med");
      case "waiting" ->
          "by BFD or hold time; fast withdrawal waits for "
              + String.join(" ", fast.texts("waitingFor"));
      default -> "by BFD or hold time; fast withdrawal is off";
    };
  }

  private Table sessions() {
    Table table =
        new Table("BGP PEER", "ADDRESS", "AS", "STATE", "FOR", "PREFIXES", "BFD", "LAST ERROR");
    for (JsonTree peer : bgp.objects("peers")) {
      boolean up = peer.flag("established");
      String bfd = peer.object("bfd").text("state");
      table.row(
          peer.text("name"),
          peer.text("address"),
          peer.object("settings").object("as").text("value"),
          peer.text("state"),
          up ? StatusTable.age(peer.number("uptimeMillis")) : "",
          up ? peer.text("prefixesSent") : "",
          bfd.isEmpty() ? "off" : bfd,
          peer.text("lastError"));
    }
    return table;
  }

  /** One row for each source of a peer's settings, with the defaults last. */
  private Table settings() {
    Table table = new Table("BGP PEER", "ORIGIN", "SET BY", "SETTINGS");
    for (JsonTree peer : bgp.objects("peers")) {
      JsonTree settings = peer.object("settings");
      SequencedMap<String, List<String>> bySource = new LinkedHashMap<>();
      for (String name : settings.names()) {
        JsonTree field = settings.object(name);
        bySource
            .computeIfAbsent(field.text("source"), _ -> new ArrayList<>())
            .add(name + " " + field.text("value"));
      }
      bySource.computeIfPresent("default", (_, fields) -> withoutUnset(fields));
      Optional.ofNullable(bySource.remove("default"))
          .ifPresent(defaults -> bySource.putLast("default", defaults));
      boolean first = true;
      for (Map.Entry<String, List<String>> source : bySource.entrySet()) {
        table.row(
            first ? peer.text("name") : "",
            first ? peer.text("origin") : "",
            source.getKey(),
            String.join(", ", source.getValue()));
        first = false;
      }
    }
    return table;
  }

  /** An option that is off by default would only lengthen the row. */
  private static List<String> withoutUnset(List<String> fields) {
    return fields.stream()
        .filter(field -> !field.endsWith(" none") && !field.endsWith(" false"))
        .toList();
  }

  private Table staticBfd() {
    Table table = new Table("STATIC BFD", "STATE", "FOR", "SETTINGS", "LAST ERROR");
    for (JsonTree peer : bgp.objects("staticBfd")) {
      String state = peer.text("state");
      table.row(
          peer.text("address"),
          state.equals("shutdown") ? "shutdown: this node does not serve" : state,
          state.equals("up") ? StatusTable.age(peer.number("uptimeMillis")) : "",
          peer.text("profile")
              + (peer.flag("multihop") ? ", multihop" : "")
              + (peer.text("source").isEmpty() ? "" : ", source " + peer.text("source")),
          peer.text("diagnostic"));
    }
    return table;
  }

  private Table rejected() {
    Table table = new Table("REJECTED", "REASON", "DETAIL");
    List<JsonTree> listed = bgp.objects("rejected");
    listed.forEach(
        each -> table.row(each.text("object"), each.text("reason"), each.text("detail")));
    long more = (long) bgp.number("rejectedCount") - listed.size();
    if (more > 0) {
      table.row("and " + more + " more", "", "");
    }
    return table;
  }

  /** Lists the first routes of each state, so that a rare state is not lost among thousands. */
  private Table routes(boolean everyRoute) {
    Map<String, List<JsonTree>> byState = new LinkedHashMap<>();
    List<JsonTree> all = bgp.objects("routes");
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

  private static void row(Table table, JsonTree route) {
    String ip = route.text("ip");
    String hostRoute = ip + (ip.contains(":") ? "/128" : "/32");
    List<String> prefixes = route.texts("prefixes");
    boolean plain = prefixes.isEmpty() || prefixes.equals(List.of(hostRoute));
    List<String> to = new ArrayList<>(route.texts("peers"));
    if (route.flag("static")) {
      to.add("static");
    }
    table.row(
        ip + (plain ? "" : " as " + String.join(" ", prefixes)),
        route.text("service"),
        String.join(" ", to),
        state(route));
  }

  private static String state(JsonTree route) {
    if (!route.flag("announced")) {
      return "withheld: " + route.text("why");
    }
    if (route.flag("delivered")) {
      return "announced";
    }
    return route.texts("peers").isEmpty() && !route.flag("static")
        ? "announced, but this node has no peer for it"
        : "announced, but no session is up";
  }
}
