package dev.starling.migrate.keepalived;

import dev.starling.core.announce.serviceroute.ServiceRoute;
import dev.starling.election.ServiceIp;
import dev.starling.migrate.keepalived.KeepalivedService.Member;
import dev.starling.settings.config.serviceroute.ServiceRouteSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts the {@code virtual_routes} of all services. It leaves out what would route otherwise.
 */
final class RoutesWriter {
  private static final int ROUTES_MAX = 256;
  private static final String RESERVED_IP = "100::5a";
  private static final String INSTEAD = "; add the route in onClaim and remove it in onRelease";
  private static final String IPV6_METRIC =
      "an IPv6 route without a metric gets 1 instead of 1024, so it precedes the host's own";
  private static final List<String> ORDER =
      List.of("to", "via", "interface", "source", "metric", "table", "onLink");

  /** The setting for each of keepalived's keywords that take a value. */
  private static final Map<String, String> KEYS =
      Map.of(
          "to", "to",
          "via", "via",
          "gw", "via",
          "dev", "interface",
          "oif", "interface",
          "src", "source",
          "metric", "metric",
          "priority", "metric",
          "preference", "metric",
          "table", "table");

  private final ImportReport report;

  /** The text of each route that is written. Services may share an identical one. */
  private final Map<ServiceRoute.Key, String> written = new HashMap<>();

  private int count;

  RoutesWriter(ImportReport report) {
    this.report = report;
  }

  /** Returns the setting {@code routes}; nothing if no route converts. */
  List<String> lines(KeepalivedService service, boolean managed) {
    Map<Map<String, String>, Map<Member, Directive>> routes = new LinkedHashMap<>();
    for (Member member : service.members()) {
      for (Instance instance : member.instances()) {
        for (Directive entry : instance.block().entries("virtual_routes")) {
          Map<String, String> route = read(entry);
          if (route != null) {
            routes.computeIfAbsent(route, _ -> new LinkedHashMap<>()).put(member, entry);
          }
        }
      }
    }
    List<String> lines = new ArrayList<>();
    Set<ServiceRoute.Key> own = new HashSet<>();
    routes.forEach(
        (route, entries) -> {
          String fault =
              entries.size() < service.members().size()
                  ? "the hosts' files differ in this route, and one file serves all"
                  : faultOf(route, service, managed, own);
          if (fault == null) {
            lines.add("  - " + yaml(route));
            if (route.getOrDefault("to", "").contains(":") && !route.containsKey("metric")) {
              entries.values().forEach(entry -> note(entry, IPV6_METRIC));
            }
          } else {
            entries.values().forEach(entry -> refuse(entry, fault));
          }
        });
    if (!lines.isEmpty()) {
      lines.addFirst("routes:");
    }
    return lines;
  }

  private @Nullable String faultOf(
      Map<String, String> route,
      KeepalivedService service,
      boolean managed,
      Set<ServiceRoute.Key> own) {
    if (!managed) {
      return "a route needs a managed address";
    }
    // Only the IPs that the route names matter, and a service may have a thousand.
    List<String> ips = new ArrayList<>(List.of(RESERVED_IP));
    for (String key : List.of("source", "via")) {
      ServiceIp ip = ServiceIp.parse(route.getOrDefault(key, ""));
      if (ip != null
          && !ips.contains(ip.text())
          && service.vips().stream().anyMatch(vip -> ip.equals(vip.ip()))) {
        ips.add(ip.text());
      }
    }
    String fault = Validator.faultOfRoute(ips, yaml(route));
    if (fault != null) {
      return fault;
    }
    if (count == ROUTES_MAX) {
      return "Starling sets at most " + ROUTES_MAX + " routes";
    }
    ServiceRoute read =
        ServiceRouteSettings.of(Validator.serviceWithRoute(ips, yaml(route))).getFirst();
    if (!written.computeIfAbsent(read.key(), _ -> read.text()).equals(read.text())
        || !own.add(read.key())) {
      return "another route has the same destination, metric and table";
    }
    count++;
    return null;
  }

  private @Nullable Map<String, String> read(Directive entry) {
    Map<String, String> route = new HashMap<>();
    Deque<String> words = new ArrayDeque<>(entry.words());
    while (!words.isEmpty()) {
      String word = words.remove();
      String key = KEYS.get(word);
      if (word.matches("inet6?|unicast")) {
        continue;
      }
      if (word.equals("onlink")) {
        route.put("onLink", "true");
      } else if (word.matches("no_track|no-track")) {
        note(entry, "Starling restores a deleted route, even with no_track");
      } else if (word.matches("proto(col)?") && words.poll() != null) {
        note(entry, "the route has Starling's protocol number, 146");
      } else if (word.equals("scope") && isUsualScope(words.peek())) {
        words.remove();
      } else if (key != null && !words.isEmpty() && !route.containsKey(key)) {
        if (key.equals("via") && words.size() > 1 && words.element().matches("inet6?")) {
          words.remove();
        }
        route.put(key, words.remove());
      } else if (!route.containsKey("to") && word.matches("default6?|any6?|all6?|.*[.:].*")) {
        route.put("to", word);
      } else {
        refuse(entry, Text.shown(word) + " has no equivalent in routes");
        return null;
      }
    }
    return normalised(route, entry);
  }

  /** The kernel's scope follows from the gateway. */
  private static boolean isUsualScope(@Nullable String scope) {
    return scope != null && scope.matches("global|universe|link");
  }

  private static Map<String, String> normalised(Map<String, String> route, Directive entry) {
    String to = route.getOrDefault("to", "");
    boolean ipv6 =
        to.matches("(default|any|all)6")
            || entry.words().contains("inet6")
            || (to + route.get("via") + route.get("source")).contains(":");
    if (to.matches("(default|any|all)6?")) {
      route.put("to", ipv6 ? "::/0" : "0.0.0.0/0");
    }
    route.computeIfPresent("source", (_, source) -> source.replaceFirst("/[0-9]+$", ""));
    route.remove("metric", "0");
    route.remove("table", "main");
    route.replace("table", "default", "253");
    return route;
  }

  private static String yaml(Map<String, String> route) {
    return ORDER.stream()
        .filter(route::containsKey)
        .map(key -> key + ": " + scalar(key, route.getOrDefault(key, "")))
        .collect(Collectors.joining(", ", "{", "}"));
  }

  private static String scalar(String key, String value) {
    boolean plain =
        key.equals("onLink") || (!key.equals("interface") && value.matches("[0-9][0-9./]*"));
    return plain ? value : Text.yaml(value);
  }

  private void note(Directive entry, String text) {
    report.add(ImportReport.Kind.CHANGED, entry.place(), "virtual_routes: " + text);
  }

  private void refuse(Directive entry, String cause) {
    report.add(ImportReport.Kind.MISSING, entry.place(), "virtual_routes: " + cause + INSTEAD);
  }
}
