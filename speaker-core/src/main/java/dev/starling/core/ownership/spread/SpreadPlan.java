package dev.starling.core.ownership.spread;

import dev.starling.core.Event;

/**
 * This feature's part of a plan.
 *
 * @param even whether the settings have {@code spread: even}
 */
public record SpreadPlan(boolean even) {
  /** Whether a plan asks for the even spread. */
  public static boolean isEven(Event.PlanChanged plan) {
    SpreadPlan found = plan.features().get(SpreadPlan.class);
    return found != null && found.even();
  }
}
