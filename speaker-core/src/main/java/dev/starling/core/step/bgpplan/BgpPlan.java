package dev.starling.core.step.bgpplan;

import java.time.Duration;
import java.util.List;

/**
 * What this node is to announce to routers.
 *
 * @param services also those that this node is not eligible for, so that the status can say why
 * @param partial whether a kind of object or a Secret has not been read, so that peers or routes
 *     may be missing
 */
public record BgpPlan(
    Peering peering,
    List<RoutedService> services,
    boolean fastWithdrawal,
    Duration announceDelay,
    boolean partial) {
  /** A speaker without BGP and static BFD. */
  public static final BgpPlan NONE = new BgpPlan(Peering.NONE, List.of(), false, Duration.ZERO);

  public BgpPlan {
    services = List.copyOf(services);
  }

  /** A complete plan. */
  public BgpPlan(
      Peering peering,
      List<RoutedService> services,
      boolean fastWithdrawal,
      Duration announceDelay) {
    this(peering, services, fastWithdrawal, announceDelay, false);
  }
}
