package dev.starling.speaker.announce.bgp.observe;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.frr.state.FrrState;
import dev.starling.kube.write.frrk8s.rules.Delivery;
import dev.starling.speaker.announce.bgp.BgpReport;
import java.util.List;

/** Determines which routers get a route. */
public final class Recipients {
  private final BgpReport report;

  public Recipients(BgpReport report) {
    this.report = report;
  }

  /** Returns the peers that the route is meant for, whether or not their sessions are up. */
  public List<Neighbor> of(BgpStatus.Route route) {
    return report.routing().router().neighbors().stream()
        .filter(neighbor -> isMeantFor(route, neighbor))
        .toList();
  }

  /** Whether a router can send the route's traffic to this node now. */
  public boolean isDelivered(BgpStatus.Route route) {
    return route.isAnnounced()
        && !isMissing(route)
        && (of(route).stream().anyMatch(this::isEstablished) || hasStaticRoute(route.service()));
  }

  /**
   * Whether a router may send the route's traffic here: the route {@link #isDelivered}, or this
   * node has stopped announcing it and frr-k8s has not withdrawn it yet.
   */
  public boolean attractsTraffic(BgpStatus.Route route) {
    Delivery frrK8s = report.frrK8s();
    if (frrK8s == null || route.isAnnounced()) {
      return isDelivered(route);
    }
    return route.service().advertisements().stream()
            .map(each -> each.prefixOf(route.ip()))
            .filter(prefix -> !report.routing().routes().containsKey(prefix))
            .anyMatch(prefix -> frrK8s.held().contains(prefix.toString()))
        && of(route).stream().anyMatch(this::isEstablished);
  }

  private boolean isMissing(BgpStatus.Route route) {
    Delivery frrK8s = report.frrK8s();
    return frrK8s != null
        && !frrK8s.missing().isEmpty()
        && route.service().advertisements().stream()
            .anyMatch(each -> frrK8s.missing().contains(each.prefixOf(route.ip()).toString()));
  }

  /** Whether the session with this peer is up. */
  public boolean isEstablished(Neighbor neighbor) {
    FrrState.SessionState session = report.frr().sessions().get(neighbor.address().text());
    return session != null && session.isEstablished();
  }

  /** Whether the BFD session with this address is up. */
  public boolean isBfdUp(PeerAddress address) {
    FrrState.BfdState session = report.frr().bfd().get(address.text());
    return session != null && session.isUp();
  }

  /** Whether routers reach the service by static routes. */
  static boolean isStatic(RoutedService service) {
    return service.gatesStaticBfd() || (service.advertisements().isEmpty() && service.isEligible());
  }

  /** Returns how many prefixes the peer should have from this node. */
  long prefixesFor(Neighbor neighbor) {
    return report.routing().routes().entrySet().stream()
        .filter(
            route ->
                route.getValue().stream()
                    .anyMatch(export -> export.reaches(neighbor, route.getKey().first().isIpv6())))
        .count();
  }

  private boolean hasStaticRoute(RoutedService service) {
    List<StaticBfdPeer> routers = report.routing().router().staticBfd();
    return isStatic(service) && routers.stream().anyMatch(each -> isBfdUp(each.address()));
  }

  private static boolean isMeantFor(BgpStatus.Route route, Neighbor neighbor) {
    for (Advertisement advertisement : route.service().advertisements()) {
      if (advertisement.export().reaches(neighbor, route.ip().isIpv6())) {
        return true;
      }
    }
    return false;
  }
}
