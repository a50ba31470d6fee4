package dev.starling.core.ownership;

import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The hash order of the nodes for each IP of a plan. When a node is added, every IP and node is
 * hashed again, so the thread that builds the plan does this instead of the event loop. Immutable.
 */
public record HashOrders(List<String> nodes, Map<ServiceIp, List<String>> byKey) {
  public static final HashOrders NONE = new HashOrders(List.of(), Map.of());

  /** Returns the orders for the next plan of {@code self}, and reuses the unchanged ones. */
  public HashOrders next(Plan plan, String self) {
    SortedSet<String> known = new TreeSet<>(plan.expected());
    known.add(self);
    List<String> names = List.copyOf(known);
    Function<ServiceIp, List<String>> orders = among(names);
    Map<ServiceIp, List<String>> next = new HashMap<>();
    for (ServicePlan service : plan.services()) {
      service.ips().forEach(ip -> next.computeIfAbsent(service.keyOf(ip), orders));
    }
    return new HashOrders(names, next);
  }

  /**
   * Returns a function from an IP to its hash order of the nodes {@code names}, which must be
   * sorted. The function computes an order that is not stored.
   */
  Function<ServiceIp, List<String>> among(List<String> names) {
    Map<ServiceIp, List<String>> usable = names.equals(nodes) ? byKey : Map.of();
    return key -> {
      List<String> known = usable.get(key);
      return known == null ? Rendezvous.order(key, names) : known;
    };
  }
}
