package dev.starling.speaker.connections.kernel;

import dev.starling.arpndp.link.HostRouting;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Conntrack;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Counts the connections that a drain waits for. For one thread. */
final class ConnectionCounter {
  private static final Set<String> POD_LINKS = Set.of("veth", "bridge", "netkit");

  /** Further clients count as remote, which only prolongs a drain. */
  private static final int LOOKUPS_MAX = 256;

  private final Conntrack conntrack;
  private final HostRouting routing;

  ConnectionCounter(Conntrack conntrack, HostRouting routing) {
    this.conntrack = conntrack;
    this.routing = routing;
  }

  /** Leaves out the clients on this host and in its Pods, which would never let a drain end. */
  Map<ServiceIp, Integer> count(Set<ServiceIp> ips, Set<String> cards) throws IOException {
    Set<Integer> podLinks =
        routing.cards().values().stream()
            .filter(it -> POD_LINKS.contains(it.kind()) && !cards.contains(it.name()))
            .map(HostRouting.Card::index)
            .collect(Collectors.toSet());
    Map<ServiceIp, Integer> counts = new HashMap<>();
    ips.forEach(ip -> counts.put(ip, 0));
    Map<ServiceIp, Boolean> local = new HashMap<>();
    boolean complete =
        conntrack.forEachOpen(
            ips,
            each -> {
              if (local.size() < LOOKUPS_MAX) {
                local.computeIfAbsent(each.client(), client -> isLocal(client, podLinks));
              }
              if (!local.getOrDefault(each.client(), false)) {
                counts.merge(each.service(), 1, Integer::sum);
              }
              return true;
            });
    if (!complete) {
      throw new IOException("conntrack has too many entries");
    }
    return counts;
  }

  private boolean isLocal(ServiceIp client, Set<Integer> podLinks) {
    try {
      HostRouting.Route route = routing.route(client.address(), null, 0);
      return route.type() == HostRouting.Type.LOCAL
          || (route.gateway() == null && podLinks.contains(route.egress()));
    } catch (IOException _) {
      return false;
    }
  }
}
