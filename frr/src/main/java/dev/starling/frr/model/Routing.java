package dev.starling.frr.model;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * The whole state that FRR should have.
 *
 * @param routes not copied, and the same object while it does not change
 * @param med the MED of every route; 0 for none
 * @param serving whether the static BFD sessions are up
 * @param nextHops the IPv4 next hops for dual-stack peers with an IPv6 address
 */
public record Routing(
    Router router,
    SortedMap<Subnet, Set<Export>> routes,
    long med,
    boolean serving,
    Map<PeerAddress, ServiceIp> nextHops) {
  /** No session and no route. */
  public static final Routing NONE =
      new Routing(Router.NONE, Collections.emptySortedMap(), 0, false);

  public Routing {
    NumberRanges.check("the MED", med, 0, NumberRanges.UNSIGNED_32_MAX);
  }

  /** Leaves all next hops to FRR. */
  public Routing(Router router, SortedMap<Subnet, Set<Export>> routes, long med, boolean serving) {
    this(router, routes, med, serving, Map.of());
  }

  /** Returns the same sessions without any route. */
  public Routing withdrawn() {
    return new Routing(router, Collections.emptySortedMap(), med, false, nextHops);
  }
}
