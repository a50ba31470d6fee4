package dev.starling.core.announce.serviceroute;

import dev.starling.core.Event;
import java.util.List;

/** This feature's part of a plan: the kernel routes of all services. */
public record ServiceRoutePlan(List<ServiceRoute> routes) {
  private static final ServiceRoutePlan NONE = new ServiceRoutePlan(List.of());

  /** Returns the routes of a plan. Only a settings file can name any. */
  public static List<ServiceRoute> routesOf(Event.PlanChanged plan) {
    return plan.features().getOrDefault(ServiceRoutePlan.class, NONE).routes();
  }
}
