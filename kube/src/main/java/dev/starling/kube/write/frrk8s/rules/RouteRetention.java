package dev.starling.kube.write.frrk8s.rules;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.announce.bgp.Prefixes;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.model.Export;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * Keeps a route in the {@code FRRConfiguration} for a while after the core has withheld it, where
 * withdrawing it at once would cut clients off.
 *
 * <p><b>A restart.</b> n1's speaker restarts, and frr-k8s goes on sending its routes. The new
 * speaker withholds each route until it has joined the group. If it wrote that, every upgrade would
 * withdraw the routes and announce them again. So a route that is already stored stays while the
 * speaker starts, but none is added ({@code
 * FrrK8sTest#aNewSpeakerKeepsAStoredRouteThroughItsDelayButAddsNone}).
 *
 * <p><b>A handover.</b> An <i>owner-only</i> IP, which only its owner announces, moves from n1 to
 * n2. frr-k8s on n1 may apply the withdrawal 3 s before frr-k8s on n2 applies the new route, and
 * the router would have none in between. So n1 keeps its route for 5 s, unless the IP must never
 * have two announcers, or endpoints to serve it are lacking. A speaker that ends drops its
 * owner-only routes, because nobody would withdraw them later ({@code
 * FrrK8sTest#anOwnersRouteOverlapsWithTheNextOwnersButEndsWithARestart}).
 */
final class RouteRetention {
  /** frr-k8s collects changes for 3 s, so the next owner's route may come that much later. */
  static final long OVERLAP_NANOS = 5_000_000_000L;

  /** The owner-only routes of the last call. */
  private Map<ServiceIp, RoutedService> owned = Map.of();

  private Map<ServiceIp, Long> releasedNanos = Map.of();

  /** Starts and ends the overlaps, and returns the prefixes that the object should have. */
  SortedMap<Subnet, Set<Export>> update(Desired desired, Observed seen, long nowNanos) {
    Map<ServiceIp, RoutedService> stillOwned = new HashMap<>();
    Map<ServiceIp, Long> released = new HashMap<>();
    List<BgpStatus.Route> kept = new ArrayList<>();
    for (BgpStatus.Route route : desired.status().routes()) {
      ServiceIp ip = route.ip();
      RoutedService service = route.service();
      if (!route.isAnnounced() && !(awaitsStart(route, desired.phase()) && isStored(route, seen))) {
        service = isHandover(route) ? owned.get(ip) : null;
        long since = seen.current() ? releasedNanos.getOrDefault(ip, nowNanos) : nowNanos;
        if (service == null || nowNanos - since >= OVERLAP_NANOS) {
          continue;
        }
        released.put(ip, since);
      }
      if (service.ownerOnly()) {
        stillOwned.put(ip, service);
      }
      if (!service.ownerOnly() || !desired.phase().isEnding()) {
        kept.add(new BgpStatus.Route(service, ip, ""));
      }
    }
    owned = stillOwned;
    releasedNanos = released;
    return Prefixes.of(kept);
  }

  boolean isOverlapping() {
    return !releasedNanos.isEmpty();
  }

  /** Whether this node could still serve the IP that it gives up. */
  private static boolean isHandover(BgpStatus.Route route) {
    return !route.service().unique() && !route.withheld().endsWith("Endpoints");
  }

  private static boolean isStored(BgpStatus.Route route, Observed seen) {
    return route.service().advertisements().stream()
        .allMatch(each -> seen.storedPrefixes().contains(each.prefixOf(route.ip()).toString()));
  }

  private static boolean awaitsStart(BgpStatus.Route route, Desired.Phase phase) {
    return switch (route.withheld()) {
      case "delayed", "joining" -> true;
      case "replaced", "noQuorum", "noLease", "notOwner", "stalePlan" ->
          phase != Desired.Phase.RUNNING;
      default -> false;
    };
  }
}
