package dev.starling.netfilter;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.LinkSettings;
import dev.starling.arpndp.link.NetlinkRoutes;
import dev.starling.arpndp.link.Placeholders;
import dev.starling.arpndp.link.RouteTable;
import dev.starling.arpndp.link.Sysctl;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.HostChange.Found;
import dev.starling.netfilter.HostChange.Scope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/** Finds the addresses and sysctls of the {@link Footprint}. */
final class LinkChanges {
  private LinkChanges() {}

  /** An address does not tell its cluster, so a speaker removes its own IP by IP. */
  static List<Found> addresses(Scope scope) throws IOException {
    List<Found> found = new ArrayList<>();
    for (HostNetwork.Address at : scope.host().addresses()) {
      if (at.managed() && scope.cluster() == null) {
        var address =
            new HostNetwork.ManagedAddress(
                at.ip(), at.prefixLength(), at.device(), /* preferred= */ false);
        found.add(
            new Found(
                "removed the address " + new ServiceIp(at.ip()).text(),
                () -> scope.host().remove(address)));
      }
    }
    return found;
  }

  static List<Found> arp(Scope scope) throws IOException {
    return hasServiceIp(scope)
        ? List.of()
        : sysctls(scope, _ -> true, Sysctl.ARP_IGNORE, Sysctl.ARP_ANNOUNCE);
  }

  static List<Found> secondaries(Scope scope) throws IOException {
    return hasServiceIp(scope) ? List.of() : sysctls(scope, _ -> true, Sysctl.PROMOTE_SECONDARIES);
  }

  private static boolean hasServiceIp(Scope scope) throws IOException {
    return scope.host().addresses().stream()
        .anyMatch(it -> it.managed() || scope.serviceIps().contains(new ServiceIp(it.ip())));
  }

  static List<Found> loopback(Scope scope) throws IOException {
    return sysctls(
        scope, link -> link == HostNetwork.LOOPBACK, Sysctl.ACCEPT_LOCAL, Sysctl.RP_FILTER);
  }

  static List<Found> gatewayFilters(Scope scope) throws IOException {
    Set<Integer> needed = new HashSet<>(Set.of(HostNetwork.LOOPBACK));
    new NetlinkRoutes()
        .list(false).stream()
            .filter(RouteTable.Entry::isOfGateway)
            .forEach(it -> needed.add(it.device()));
    List<Found> found = sysctls(scope, link -> !needed.contains(link), Sysctl.RP_FILTER);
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

  private static List<Found> sysctls(Scope scope, IntPredicate links, Sysctl... kinds)
      throws IOException {
    var settings = new LinkSettings(scope.host());
    List<Found> found = new ArrayList<>();
    for (LinkSettings.Former each : settings.list()) {
      for (Sysctl kind : kinds) {
        if (each.setting() == kind.id && links.test(each.link())) {
          found.add(new Found("restored the sysctl " + kind, () -> settings.restore(each, kind)));
        }
      }
    }
    return found;
  }
}
