package dev.starling.core.connections.balance;

import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.RingMemory;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Keeps the drain that {@code balance} has implied for one more drain time after the setting is
 * gone. The daemon passes each plan through this class before the core gets it.
 *
 * <p>Suppose that n1, n2 and n3 all serve an IP, and the operator removes {@code balance}. The new
 * plan has no drain, so n2 and n3 would drop the address at once, and the owner n1 would reset
 * their connections. With a final drain they take no new flows, but finish the open ones. A restart
 * may remove the setting too; an IP that several nodes held in the stored memory then gets such a
 * drain. See FinalDrainsTest.
 */
public final class FinalDrains {
  private static final Duration RECALLED_DRAIN = Duration.ofMinutes(5);

  private record Final(ConnectionRule rule, long untilNanos) {}

  private final Map<ServiceIp, Final> draining = new HashMap<>();
  private Map<ServiceIp, ConnectionRule> last = Map.of();
  private RingMemory recalled = RingMemory.NONE;

  /** Takes what the previous speaker has stored, because a restart may remove the setting too. */
  public void recall(RingMemory memory) {
    recalled = memory;
  }

  /* The memory does not have the drain time, nor which setting has asked for the drain. */
  private void continueRecalled(Event.PlanChanged plan, long nowNanos) {
    List<HolderReport> reports =
        recalled.holders().stream()
            .map(it -> HolderReport.decode(it.report()))
            .filter(Objects::nonNull)
            .toList();
    recalled = RingMemory.NONE;
    for (ServicePlan service : plan.plan().services()) {
      for (ServiceIp ip : service.ips()) {
        if (reports.stream().filter(it -> it.holds(HolderReport.key(ip))).count() > 1) {
          var rule = ConnectionRule.of(service.name(), RECALLED_DRAIN);
          draining.put(ip, new Final(rule, nowNanos + RECALLED_DRAIN.toNanos()));
        }
      }
    }
  }

  /** Returns the plan with those drains. */
  public Event.PlanChanged apply(Event.PlanChanged plan, long nowNanos) {
    Map<ServiceIp, ConnectionRule> given = plan.connections();
    last.forEach(
        (ip, rule) -> {
          if (rule.isActiveActive()) {
            draining.put(ip, new Final(rule, nowNanos + rule.drain().toNanos()));
          }
        });
    last = given;
    if (!recalled.equals(RingMemory.NONE)) {
      continueRecalled(plan, nowNanos);
    }
    draining.keySet().removeIf(ip -> given.containsKey(ip) && given.get(ip).drains());
    draining.values().removeIf(it -> Instants.hasCome(it.untilNanos, nowNanos));
    if (draining.isEmpty()) {
      return plan;
    }
    Map<ServiceIp, ConnectionRule> rules = new HashMap<>(given);
    for (ServicePlan service : plan.plan().services()) {
      if (service.unique() || plan.addresses().get(service.name()) == AddressMode.LINK) {
        // Two nodes must not serve such an IP at once.
        service.ips().forEach(draining::remove);
      }
      for (ServiceIp ip : service.ips()) {
        Final kept = draining.get(ip);
        if (kept != null) {
          boolean reset = given.containsKey(ip) && given.get(ip).reset();
          rules.put(
              ip,
              ConnectionRule.of(service.name(), kept.rule.drain())
                  .withReset(reset)
                  .withBackend(kept.rule.hasBackend()));
        }
      }
    }
    return plan.withConnections(rules);
  }

  /** Returns when {@link #apply} must get the last plan again. */
  public long deadlineNanos() {
    return draining.values().stream()
        .map(Final::untilNanos)
        .reduce(Instants.NEVER, Instants::earlier);
  }
}
