package dev.starling.speaker.core.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.bgp.plan.BgpPlan;
import dev.starling.speaker.core.bgp.plan.RoutedService;
import java.util.List;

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

  /** Whether the members lower their MED after a death. */
  public enum FastWithdrawal {
    OFF,
    /** A member is too old, or announces routes without the setting. */
    WAITING,
    ACTIVE
  }
}
