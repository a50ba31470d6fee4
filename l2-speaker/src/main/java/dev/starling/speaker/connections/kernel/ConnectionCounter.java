package dev.starling.speaker.connections.kernel;

import dev.starling.arpndp.link.HostRouting;
import dev.starling.core.Event;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Conntrack;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Counts the connections that a drain waits for. For one thread. */
final class ConnectionCounter {
  private static final Set<String> POD_LINKS = Set.of("veth", "bridge", "netkit");

  /** Further clients count as remote, which only prolongs a drain. */
  private static final int LOOKUPS_MAX = 256;

  private final Conntrack conntrack;
  private final HostRouting routing;

  /** The IPs whose addresses leave this host when their drains end. */
  private final Set<ServiceIp> leaving = new HashSet<>();

  ConnectionCounter(Conntrack conntrack, HostRouting routing) {
    this.conntrack = conntrack;
    this.routing = routing;
  }

  void plan(Event.PlanChanged plan) {
    leaving.clear();
    plan.connections()
        .forEach(
            (ip, rule) -> {
              if (plan.addresses().get(rule.service()) == AddressMode.OWNER) {
                leaving.add(ip);
              }
            });
  }

  /** Leaves out the clients on this host and in its Pods, unless the drain's end breaks them. */
  Map<ServiceIp, Integer> count(Set<ServiceIp> ips, Set<String> cards) throws IOException {
    Set<Integer> podLinks =
        routing.cards().values().stream()
            .filter(it -> POD_LINKS.contains(it.kind()) && !cards.contains(it.name()))
            .map(HostRouting.Card::index)
            .collect(Collectors.toSet());
    Map<ServiceIp, Integer> counts = new HashMap<>();
    ips.forEach(ip -> counts.put(ip, 0));
    Map<ServiceIp, Boolean> local = new HashMap<>();
    Predicate<ServiceIp> isLocal =
        client ->
            local.size() < LOOKUPS_MAX
                ? local.computeIfAbsent(client, _ -> isLocal(client, podLinks))
                : local.getOrDefault(client, false);
    boolean complete =
        conntrack.forEachOpen(
            ips,
            ips.stream()
                .limit(LOOKUPS_MAX)
                .filter(ip -> isLocal(ip, Set.of()))
                .collect(Collectors.toSet()),
            each -> {
              boolean own = each.client().equals(each.service());
              if (own ? leaving.contains(each.service()) : !isLocal.test(each.client())) {
                counts.merge(each.service(), 1, Integer::sum);
              }
              return true;
            });
    // Conntrack also has this host's connections to another holder. Only a socket proves its own.
    complete &=
        conntrack.forEachSocket(
            ips.stream().filter(leaving::contains).collect(Collectors.toSet()),
            each -> {
              if (!each.client().equals(each.service()) && isLocal.test(each.client())) {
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
