package dev.starling.core.ownership.spread;

import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.PlannedMoves;
import dev.starling.core.step.time.Instants;
import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The IPs that a plan has added, until a node declares them under the even spread.
 *
 * <p>Suppose that n1 wins a new IP by hash, but n2 has the least load. n1 leaves the IP alone
 * meanwhile, so that it goes straight to n2. Otherwise each new Service would be announced by one
 * node, and move a moment later. The wait ends after 3 s, and the hash decides after all, so a node
 * that never sees the IP cannot keep it unserved. SpreadSimTest shows this.
 */
final class NewIps {
  /** By IP: when the hash decides after all; {@link Instants#NEVER} while the group forms. */
  private final Map<ServiceIp, Long> endNanos = new HashMap<>();

  private List<ServicePlan> services = List.of();
  private SortedSet<ServiceIp> waiting = Collections.emptySortedSet();
  private long deadlineNanos = Instants.NEVER;

  void plan(Event.PlanChanged changed) {
    List<ServicePlan> before = services;
    services = changed.plan().services();
    if (SpreadPlan.isEven(changed)) {
      Set<ServiceIp> known = HashSet.newHashSet(before.size());
      forEachIp(before, known::add);
      forEachIp(
          services,
          ip -> {
            if (!known.contains(ip)) {
              endNanos.put(ip, Instants.NEVER);
            }
          });
    }
  }

  private static void forEachIp(List<ServicePlan> services, Consumer<ServiceIp> action) {
    for (ServicePlan service : services) {
      if (!(service.eligibility() instanceof Eligibility.Listed(var nodes) && nodes.isEmpty())) {
        service.ips().forEach(action);
      }
    }
  }

  boolean isEmpty() {
    return endNanos.isEmpty();
  }

  /** Returns the new units that no node has declared, and forgets all others. */
  List<Unit> retainOpen(Distribution all) {
    List<Unit> open =
        all.units.stream()
            .filter(unit -> unit.owner == Unit.NONE && endNanos.containsKey(unit.ip()))
            .toList();
    endNanos.keySet().retainAll(ipsOf(open));
    return open;
  }

  void taken(List<Unit> units) {
    ipsOf(units).forEach(endNanos::remove);
  }

  private static Set<ServiceIp> ipsOf(List<Unit> units) {
    Set<ServiceIp> ips = new HashSet<>();
    for (Unit unit : units) {
      ips.add(unit.ip());
      ips.addAll(unit.ranking.demand().companions());
    }
    return ips;
  }

  void clear() {
    endNanos.clear();
    waiting = Collections.emptySortedSet();
    deadlineNanos = Instants.NEVER;
  }

  /** Starts the waits once the group has {@code formed}, and ends those that are over. */
  void update(boolean formed, long nowNanos) {
    if (formed) {
      endNanos.replaceAll(
          (_, end) -> Instants.earlier(end, nowNanos + PlannedMoves.PLAN_SKEW_NANOS));
    }
    endNanos.values().removeIf(end -> Instants.hasCome(end, nowNanos));
    deadlineNanos = endNanos.values().stream().reduce(Instants.NEVER, Instants::earlier);
    waiting = endNanos.keySet().equals(waiting) ? waiting : new TreeSet<>(endNanos.keySet());
  }

  SortedSet<ServiceIp> waiting() {
    return waiting;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }
}
