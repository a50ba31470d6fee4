package dev.starling.core.ownership.damping;

import dev.starling.core.ownership.damping.DampingField.Count;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The failure counts of this node, from which its failback delays follow: one for the node as a
 * whole, and one for each service whose checks have failed.
 *
 * <p>Suppose that only the web server of n1 flaps. With a single count, n1 would also wait before
 * it takes back its other services. So a failed check delays only its own service, and a crash or a
 * lost link delays all. A peer that has counted a crash tells this node, and serial numbers keep
 * that from counting twice. OwnFailuresTest covers it.
 */
final class OwnFailures {
  /** A delay in force. {@code ip} belongs to its service, and is null for the whole node. */
  record Entry(FailbackDelay delay, @Nullable ServiceIp ip) {}

  private record Service(ServiceIp ip, FailbackBackoff backoff) {}

  private final String node;
  private final FailbackBackoff whole = new FailbackBackoff();
  private final SortedMap<String, Service> services = new TreeMap<>();
  private int serial;

  /** Whether a link is down for which a delay is due. The node may be fit on its other links. */
  private boolean awaitsLink;

  OwnFailures(String node) {
    this.node = node;
  }

  /** Takes a peer's count of this node's failures, unless it is known. */
  void adopt(Count told, long nowNanos) {
    if (told.serial() > serial) {
      serial = told.serial();
      whole.restore(told.failures(), told.waiting(), nowNanos);
    }
  }

  /** Counts the loss of a link that has moved an IP. */
  void linkFailed() {
    Count next = count().next();
    serial = next.serial();
    whole.restore(next.failures(), true, 0);
    awaitsLink = true;
  }

  /** The delay begins when the link is back, however long the other links have worked. */
  void linksChanged(LinkFailures.Change change) {
    if (change == LinkFailures.Change.LOST) {
      awaitsLink |= whole.isWaiting();
    } else if (change == LinkFailures.Change.REGAINED && awaitsLink) {
      awaitsLink = false;
      whole.restartDelay();
    }
  }

  /** Counts a failing check that has moved {@code ip}. */
  void checkFailed(String service, ServiceIp ip) {
    services.computeIfAbsent(service, _ -> new Service(ip, new FailbackBackoff())).backoff.fail();
  }

  /** Forgets the services for which {@code planned} fails, given the name and an IP. */
  void retain(BiPredicate<String, ServiceIp> planned) {
    services.entrySet().removeIf(each -> !planned.test(each.getKey(), each.getValue().ip));
  }

  /** Forgets all failures. The serial number stays, so that no peer's report brings them back. */
  void clear() {
    whole.clear();
    services.clear();
    awaitsLink = false;
  }

  void update(boolean fit, Predicate<ServiceIp> healthy, boolean paused, long nowNanos) {
    whole.update(fit, paused, nowNanos);
    for (Service each : services.values()) {
      each.backoff.update(fit && healthy.test(each.ip), paused, nowNanos);
    }
    services.values().removeIf(each -> each.backoff.failures() == 0);
  }

  Count count() {
    return new Count(serial, whole.failures(), whole.isWaiting());
  }

  /** Returns the delays in force, that of the whole node first. */
  List<Entry> delays() {
    List<Entry> all = new ArrayList<>();
    add(all, "", null, whole);
    services.forEach((name, each) -> add(all, name, each.ip, each.backoff));
    return all;
  }

  private void add(
      List<Entry> all, String service, @Nullable ServiceIp ip, FailbackBackoff backoff) {
    if (backoff.isDamped()) {
      var delay = new FailbackDelay(node, service, backoff.failures(), backoff.deadlineNanos());
      all.add(new Entry(delay, ip));
    }
  }

  long deadlineNanos() {
    return services.values().stream()
        .mapToLong(each -> each.backoff.deadlineNanos())
        .reduce(whole.deadlineNanos(), Instants::earlier);
  }
}
