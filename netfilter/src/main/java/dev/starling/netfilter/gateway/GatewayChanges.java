package dev.starling.netfilter.gateway;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.NetlinkRoutes;
import dev.starling.arpndp.link.Placeholders;
import dev.starling.arpndp.link.RouteTable;
import dev.starling.arpndp.link.Sysctl;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.HostChange.Found;
import dev.starling.netfilter.HostChange.Scope;
import dev.starling.netfilter.HostLeftovers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds what the setting {@code gateway} has changed on a host, apart from its marks. */
public final class GatewayChanges {
  private GatewayChanges() {}

  /** Returns the routing rules and their routes. */
  public static List<Found> routing(Scope scope) throws IOException {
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
        HostLeftovers.routes(
            cluster == null
                ? RouteTable.Entry::isOfGateway
                : new GatewayLayout(cluster, List.of(), List.of())::owns));
    return found;
  }

  /**
   * Returns the loosened reverse path filters and the placeholder addresses of the links that have
   * no gateway any more.
   */
  public static List<Found> filters(Scope scope) throws IOException {
    Set<Integer> needed = new HashSet<>(Set.of(HostNetwork.LOOPBACK));
    new NetlinkRoutes()
        .list(false).stream()
            .filter(RouteTable.Entry::isOfGateway)
            .forEach(it -> needed.add(it.device()));
    List<Found> found =
        HostLeftovers.sysctls(scope, link -> !needed.contains(link), Sysctl.RP_FILTER);
    var placeholders = new Placeholders(scope.host());
    for (int link : placeholders.links()) {
      if (!needed.contains(link)) {
        found.add(
            new Found(
                "removed the address " + Placeholders.ADDRESS.getHostAddress(),
                () -> placeholders.remove(link)));
      }
    }
    return found;
  }

  private static void remove(Family family, RoutingRules.Entry rule) throws IOException {
    try (var rules = new RoutingRules()) {
      rules.remove(family, rule);
    }
  }
}
