package dev.starling.speaker.core.division;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.core.kernel.ConnectionRule;
import dev.starling.speaker.core.time.Instants;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps the drain that {@code balance} has implied for one more drain time after the setting is
 * gone.
 */
public final class FinalDrains {
  private record Final(ConnectionRule rule, long untilNanos) {}

  private final Map<ServiceIp, Final> draining = new HashMap<>();
  private Map<ServiceIp, ConnectionRule> last = Map.of();

  /** Returns the plan with those drains. */
  public Event.PlanChanged apply(Event.PlanChanged plan, long nowNanos) {
    Map<ServiceIp, ConnectionRule> given = plan.connections();
    last.forEach(
        (ip, rule) -> {
          if (rule.balance() != null) {
            draining.put(ip, new Final(rule, nowNanos + rule.drain().toNanos()));
          }
        });
    last = given;
    draining.keySet().removeIf(ip -> given.containsKey(ip) && given.get(ip).drains());
    draining.values().removeIf(it -> Instants.hasCome(it.untilNanos, nowNanos));
    if (draining.isEmpty()) {
      return plan;
    }
    Map<ServiceIp, ConnectionRule> rules = new HashMap<>(given);
    for (ServicePlan service : plan.plan().services()) {
      for (ServiceIp ip : service.ips()) {
        Final kept = draining.get(ip);
        if (kept != null) {
          boolean reset = given.containsKey(ip) && given.get(ip).reset();
          rules.put(
              ip,
              new ConnectionRule(service.name(), kept.rule.drain(), reset, kept.rule.hasBackend()));
        }
      }
    }
    return new Event.PlanChanged(
        plan.plan(),
        plan.linkPolicy(),
        plan.asked(),
        plan.fromFile(),
        plan.placement(),
        plan.addresses(),
        plan.bgp(),
        rules,
        plan.orders(),
        plan.serviceRoutes(),
        plan.probes());
  }

  /** Returns when {@link #apply} must get the last plan again. */
  public long deadlineNanos() {
    return draining.values().stream()
        .map(Final::untilNanos)
        .reduce(Instants.NEVER, Instants::earlier);
  }
}
