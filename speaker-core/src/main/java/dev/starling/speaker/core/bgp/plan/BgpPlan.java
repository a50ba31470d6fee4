package dev.starling.speaker.core.bgp.plan;

import java.time.Duration;
import java.util.List;

/**
 * What this node is to announce to routers.
 *
 * @param services also those that this node is not eligible for, so that the status can say why
 */
public record BgpPlan(
    Peering peering, List<RoutedService> services, boolean fastWithdrawal, Duration announceDelay) {
  /** A speaker without BGP and static BFD. */
  public static final BgpPlan NONE = new BgpPlan(Peering.NONE, List.of(), false, Duration.ZERO);

  public BgpPlan {
    services = List.copyOf(services);
  }
}
