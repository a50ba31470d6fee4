package dev.starling.netfilter;

import dev.starling.arpndp.link.NetlinkRoutes;
import dev.starling.arpndp.link.RouteTable;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.HostChange.Found;
import dev.starling.netfilter.HostChange.Scope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the routes and routing rules of the {@link Footprint}. */
final class RoutingChanges {
  private RoutingChanges() {}

  /** A route does not tell its cluster, so a speaker removes its own service by service. */
  static List<Found> serviceRoutes(Scope scope) throws IOException {
    return scope.cluster() == null ? routes(RouteTable.Entry::isOfService) : List.of();
  }

  static List<Found> gateways(Scope scope) throws IOException {
    String cluster = scope.cluster();
    List<Found> found = new ArrayList<>();
    for (Family family : Family.values()) {
      try (var rules = new RoutingRules()) {
        List<RoutingRules.Entry> all = rules.list(family);
        var layout = cluster == null ? null : new GatewayLayout(cluster, List.of(), all);
        all.reversed().stream()
            .filter(it -> layout == null || layout.owns(it))
            .forEach(
                it ->
                    found.add(
                        new Found(
                            "removed the routing rule " + it.priority(),
                            () -> remove(family, it))));
      }
    }
    found.addAll(
        routes(
            cluster == null
                ? RouteTable.Entry::isOfGateway
                : new GatewayLayout(cluster, List.of(), List.of())::owns));
    return found;
  }

  private static void remove(Family family, RoutingRules.Entry rule) throws IOException {
    try (var rules = new RoutingRules()) {
      rules.remove(family, rule);
    }
  }

  private static List<Found> routes(Predicate<RouteTable.Entry> chosen) throws IOException {
    RouteTable table = new NetlinkRoutes();
    return Stream.concat(table.list(false).stream(), table.list(true).stream())
        .filter(chosen)
        .map(
            it ->
                new Found(
                    "removed the route to "
                        + new ServiceIp(it.to()).text()
                        + "/"
                        + it.prefixLength(),
                    () -> table.remove(it)))
        .toList();
  }
}
