package dev.starling.speaker.source.kubernetes;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.frr.model.Neighbor;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.write.rules.OwnedService;
import dev.starling.kube.write.rules.Owner;
import dev.starling.kube.write.rules.ServiceOwners;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.announce.bgp.observe.Recipients;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Tells from a report of BGP which Services this node announces. */
final class AnnouncedRoutes {
  private AnnouncedRoutes() {}

  /**
   * Returns the routed Services. As with MetalLB, a Service is announced if it is meant for a peer,
   * whether or not that session is up.
   *
   * @param uids by {@code namespace/name}; a Service without one is left out
   */
  static ServiceOwners of(String node, BgpReport report, Map<String, String> uids) {
    var recipients = new Recipients(report);
    SortedMap<ObjectName, OwnedService> services = new TreeMap<>();
    report.status().routes().stream()
        .collect(Collectors.groupingBy(route -> route.service().name()))
        .forEach(
            (name, routes) -> {
              String uid = uids.getOrDefault(name, "");
              if (!uid.isEmpty()) {
                int slash = name.indexOf('/');
                services.put(
                    new ObjectName(name.substring(0, slash), name.substring(slash + 1)),
                    service(node, uid, routes, recipients));
              }
            });
    return new ServiceOwners(services);
  }

  private static OwnedService service(
      String node, String uid, List<BgpStatus.Route> routes, Recipients recipients) {
    List<String> ips = new ArrayList<>();
    SortedSet<String> peers = new TreeSet<>();
    for (BgpStatus.Route route : routes) {
      List<Neighbor> meant = route.isAnnounced() ? recipients.of(route) : List.of();
      if (!meant.isEmpty()) {
        ips.add(route.ip().text());
        meant.forEach(peer -> peers.add(peer.name()));
      }
    }
    Owner owner = ips.isEmpty() ? new Owner.Nobody("", false) : new Owner.Node(node, "", "");
    return new OwnedService(uid, ips, peers, owner);
  }
}
