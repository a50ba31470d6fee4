package dev.starling.core.ownership.placement;

import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Reports the hosts whose files have other placement settings than this host's.
 *
 * <p>Suppose that an operator changes {@code prefer} on n1, and forgets n2. The IP still has one
 * owner, because each node declares its own rank. But it may not be the node that the operator
 * expects, and nothing else would show the mistake. So each node sends a digest of these settings,
 * and a difference that lasts becomes a problem in the status. It changes no election.
 * PlacementStatusSimTest shows the report.
 */
final class RulesComparison {
  private final SortedMap<String, Long> dueNanos = new TreeMap<>();
  private List<Problem> problems = List.of();
  private long deadlineNanos = Instants.NEVER;

  /** Returns a digest that ignores the names and the order of the services; 0 without settings. */
  static int digest(Event.PlanChanged changed) {
    if (!changed.fromFile()) {
      return 0;
    }
    PlacementRules rules = changed.placement();
    Map<String, Integer> byService = new HashMap<>();
    for (ServicePlan service : changed.plan().services()) {
      byService.put(service.name(), digest(service.name(), service.ips(), rules));
    }
    for (RoutedService service : changed.bgp().services()) {
      byService.putIfAbsent(service.name(), digest(service.name(), service.ips(), rules));
    }
    return byService.values().stream().mapToInt(Integer::intValue).sum();
  }

  private static int digest(String service, SortedSet<ServiceIp> ips, PlacementRules rules) {
    ServiceRule rule = rules.services().getOrDefault(service, ServiceRule.NONE);
    Preference preference = rule.preference().orElse(rules.defaults());
    List<String> nodes = Objects.requireNonNullElse(preference.nodes(), List.of());
    long failback = Objects.requireNonNullElse(preference.failback(), Duration.ZERO).toMillis();
    boolean checked = rule.untested() != ServiceHealth.HEALTHY;
    ServiceIp leader = rule.leader();
    if (ips.isEmpty() || (nodes.isEmpty() && failback <= 0 && !checked && leader == null)) {
      return 0;
    }
    // Other releases compute this too, so it uses only hash codes that Java specifies.
    return List.of(
            ips.getFirst().text(),
            nodes,
            failback,
            checked,
            rule.untested() == ServiceHealth.EXCLUDED,
            leader == null ? "" : leader.text())
        .hashCode();
  }

  /**
   * Takes the peers that differ now. An edit reaches each host at another time, hence the grace.
   */
  void update(SortedSet<String> differing, long nowNanos) {
    dueNanos.keySet().retainAll(differing);
    differing.forEach(peer -> dueNanos.putIfAbsent(peer, nowNanos + Delays.FILES_DIFFER_NANOS));
    List<Problem> found = new ArrayList<>();
    deadlineNanos = Instants.NEVER;
    dueNanos.forEach(
        (peer, due) -> {
          if (Instants.hasCome(due, nowNanos)) {
            found.add(
                ProblemCode.PLACEMENT_DIFFERS.about(
                    peer,
                    "The settings file of "
                        + peer
                        + " differs from this node's in prefer, failback or"
                        + " together, or in which services have checks.",
                    "Give all hosts the same settings; each host ranks itself by its own file."));
          } else {
            deadlineNanos = Instants.earlier(deadlineNanos, due);
          }
        });
    problems = List.copyOf(found);
  }

  List<Problem> problems() {
    return problems;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }
}
