package dev.starling.netfilter.footprint;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.Sysctl;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.HostChange.Found;
import dev.starling.netfilter.HostChange.Scope;
import dev.starling.netfilter.HostLeftovers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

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
        : HostLeftovers.sysctls(scope, _ -> true, Sysctl.ARP_IGNORE, Sysctl.ARP_ANNOUNCE);
  }

  static List<Found> secondaries(Scope scope) throws IOException {
    return hasServiceIp(scope)
        ? List.of()
        : HostLeftovers.sysctls(scope, _ -> true, Sysctl.PROMOTE_SECONDARIES);
  }

  private static boolean hasServiceIp(Scope scope) throws IOException {
    return scope.host().addresses().stream()
        .anyMatch(it -> it.managed() || scope.serviceIps().contains(new ServiceIp(it.ip())));
  }

  static List<Found> loopback(Scope scope) throws IOException {
    return HostLeftovers.sysctls(
        scope, link -> link == HostNetwork.LOOPBACK, Sysctl.ACCEPT_LOCAL, Sysctl.RP_FILTER);
  }
}
