package dev.starling.speaker.connections.deadpods;

import dev.starling.arpndp.link.HostRouting;
import dev.starling.arpndp.link.NetlinkRouting;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Conntrack;
import dev.starling.settings.host.ReplyRoutes;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tells the clients outside the cluster from the Pods and the nodes. kube-proxy translates a Pod's
 * connection on that Pod's node, so its route does not lead out of this one. For one listing.
 */
final class OutsideClients implements Predicate<Conntrack.Connection> {
  private static final int ROUTES_MAX = 4_096;

  private final HostRouting routing = new NetlinkRouting();
  private final Map<ServiceIp, Integer> links = new HashMap<>();
  private final Set<Integer> uplinks = new HashSet<>();
  private final Set<ServiceIp> nodes;

  OutsideClients(Set<ServiceIp> nodes) {
    this.nodes = nodes;
    nodes.forEach(it -> uplinks.add(linkTo(it)));
    List.of(false, true)
        .forEach(it -> uplinks.add(linkTo(new ServiceIp(ReplyRoutes.remoteClient(it)))));
  }

  @Override
  public boolean test(Conntrack.Connection connection) {
    int link = nodes.contains(connection.client()) ? 0 : linkTo(connection.client());
    return link != 0 && (uplinks.contains(link) || link == linkTo(connection.service()));
  }

  /** Returns 0 for an address of this host, and where the route is unknown. */
  private int linkTo(ServiceIp ip) {
    if (links.size() >= ROUTES_MAX) {
      links.clear();
    }
    return links.computeIfAbsent(
        ip,
        _ -> {
          try {
            HostRouting.Route route = routing.route(ip.address(), null, 0);
            return route.type() == HostRouting.Type.UNICAST ? route.egress() : 0;
          } catch (IOException _) {
            return 0;
          }
        });
  }
}
