package dev.starling.frr.model;

import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * This node as a router.
 *
 * @param as the AS of the BGP instance; without a neighbor it has no meaning
 * @param listenPort where bgpd accepts connections; 0 for nowhere
 */
public record Router(
    long as,
    ServiceIp id,
    int listenPort,
    List<Neighbor> neighbors,
    List<StaticBfdPeer> staticBfd) {
  /** The most sessions of each kind. */
  public static final int PEERS_MAX = 64;

  /** No session, so no daemon is needed. */
  public static final Router NONE = new Router(1, ServiceIp.of("0.0.0.1"), 0, List.of(), List.of());

  public Router {
    NumberRanges.checkAs("the local AS", as);
    checkId(id);
    NumberRanges.check("the port to listen on", listenPort, 0, NumberRanges.UNSIGNED_16_MAX);
    NumberRanges.check("the number of BGP peers", neighbors.size(), 0, PEERS_MAX);
    NumberRanges.check("the number of static BFD peers", staticBfd.size(), 0, PEERS_MAX);
    neighbors = List.copyOf(neighbors);
    staticBfd = List.copyOf(staticBfd);
    if (neighbors.stream().map(Neighbor::address).distinct().count() < neighbors.size()
        || staticBfd.stream().map(StaticBfdPeer::address).distinct().count() < staticBfd.size()) {
      throw new IllegalArgumentException("two peers have the same address");
    }
  }

  /** Refuses what cannot be a router ID. */
  public static void checkId(ServiceIp id) {
    if (id.isIpv6() || id.address().isAnyLocalAddress()) {
      throw new IllegalArgumentException(
          "the router ID " + id + " must be an IPv4 address other than 0.0.0.0");
    }
  }
}
