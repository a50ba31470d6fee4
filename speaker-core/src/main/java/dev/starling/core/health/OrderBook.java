package dev.starling.core.health;

import dev.starling.core.health.Mandate.Order;
import dev.starling.core.health.Mandate.Result;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Turns the core's orders for the primaries into transitions, and collects their results.
 *
 * <p>The core publishes the last {@link Order} of each IP, and the scheduler reads it again in
 * every update. This class takes each order once, so that one order runs one command. It also
 * remembers which order a running command began with. Suppose that a demotion is ordered while
 * {@code onClaim} still runs: the end of that command must not be reported as the demotion's
 * result, or a peer could be promoted beside this primary. See {@code PrimaryOrdersTest}.
 */
final class OrderBook {
  private Map<ServiceIp, Order> orders = Map.of();
  private final Map<ServiceIp, Order> taken = new HashMap<>();
  private final Map<ServiceIp, Order> begun = new HashMap<>();
  private final List<Result> results = new ArrayList<>();

  void update(Map<ServiceIp, Order> latest) {
    orders = latest;
    taken.keySet().retainAll(latest.keySet());
  }

  /** Records the new orders of one service. */
  void take(List<ServiceIp> ips, Transitions transitions) {
    boolean resting = !transitions.isEmpty() && transitions.isIdle();
    for (ServiceIp ip : ips) {
      Order order = orders.get(ip);
      if (order != null && !order.equals(taken.put(ip, order))) {
        // An IP that an edit has added gets the service's last order, whose cause is long past.
        boolean added = resting && transitions.owns(ip) == null;
        String reason = added ? Mandate.START : order.reason();
        transitions.order(ip, new Transitions.Change(order.promotes(), reason, order.peer()));
      }
    }
  }

  /**
   * Confirms the demotion of each IP that an edit has removed. Its {@code onRelease} has run for
   * that edit, and not for the order.
   *
   * @param inUse tests whether a command for the IP runs or waits
   */
  void confirmRemoved(Predicate<ServiceIp> inUse) {
    orders.forEach(
        (ip, order) -> {
          if (order.reason().equals(Mandate.NOT_CONFIGURED)
              && !inUse.test(ip)
              && !order.equals(taken.put(ip, order))) {
            results.add(new Result(ip, order.serial(), true));
          }
        });
  }

  /** Whether the demotion of a primary waits among these transitions. */
  boolean isUrgent(List<ServiceIp> ips, Transitions transitions) {
    return transitions.isReleasing()
        && ips.stream()
            .anyMatch(
                ip ->
                    transitions.isReleasing(ip) && taken.containsKey(ip) && taken.get(ip).urgent());
  }

  void began(Transitions.Run run) {
    for (ServiceIp ip : run.ips()) {
      Order order = taken.get(ip);
      begun.compute(
          ip, (_, _) -> order != null && order.promotes() == run.change().owned() ? order : null);
    }
  }

  void ended(Transitions.Run run, boolean succeeded) {
    for (ServiceIp ip : run.ips()) {
      Order order = begun.remove(ip);
      if (order != null) {
        results.add(new Result(ip, order.serial(), succeeded));
      }
    }
  }

  List<Result> takeResults() {
    List<Result> all = List.copyOf(results);
    results.clear();
    return all;
  }
}
