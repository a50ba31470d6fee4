package dev.starling.core.announce.bgp;

import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.model.Export;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * What this node announces to routers, and why. Immutable.
 *
 * @param routes one for each IP of each service of the plan
 * @param waitingFor the nodes that keep fast withdrawal inactive
 */
public record BgpStatus(
    BgpPlan plan, List<Route> routes, FastWithdrawal fastWithdrawal, List<String> waitingFor) {
  /** A speaker without BGP and static BFD. */
  public static final BgpStatus NONE =
      new BgpStatus(BgpPlan.NONE, List.of(), FastWithdrawal.OFF, List.of());

  /**
   * One IP of one service.
   *
   * @param withheld why this node does not announce it, in one camelCase word; empty if it does
   */
  public record Route(RoutedService service, ServiceIp ip, String withheld) {
    public boolean isAnnounced() {
      return withheld.isEmpty();
    }
  }

  /** Returns the prefixes that may outlive this speaker in a restart: those without one owner. */
  public SortedMap<Subnet, Set<Export>> sharedPrefixes() {
    return Prefixes.of(routes.stream().filter(route -> !route.service().ownerOnly()).toList());
  }

  /** Whether this node announces a route that only the owner of its IP may announce. */
  public boolean announcesAsOwner() {
    return routes.stream().anyMatch(route -> route.isAnnounced() && route.service().ownerOnly());
  }

  /** Whether a route is withheld only until a wait of the start has passed. */
  public boolean awaitsRoutes() {
    return routes.stream().anyMatch(route -> route.withheld().matches("delayed|joining"));
  }

  /** Whether the members lower their MED after a death. */
  public enum FastWithdrawal {
    OFF,
    /** A member announces routes without the setting. */
    WAITING,
    ACTIVE
  }
}
