package dev.starling.ipam;

import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.ipam.rules.AddressBook;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The Services that await a decision, now or later. */
final class DueServices {
  /** Services that have IPs go first, then those that request one, then restored ones. */
  private static final Comparator<Service> ORDER =
      Comparator.comparing((Service service) -> service.ips().isEmpty())
          .thenComparing(service -> !service.requestsIps())
          .thenComparing(service -> service.recordedPool().isEmpty())
          .thenComparing(Service.BY_AGE);

  private final AddressBook book;
  private final Map<ServiceKey, Service> queued = new HashMap<>();
  private final TreeSet<Service> queue = new TreeSet<>(ORDER);
  private final KeyedDeadlines<ServiceKey> timers = new KeyedDeadlines<>();
  private final Set<ServiceKey> unsatisfied = new HashSet<>();
  private boolean addressesChanged;

  DueServices(AddressBook book) {
    this.book = book;
  }

  void now(ServiceKey key) {
    remove(key);
    Service service = book.get(key);
    if (service != null) {
      queued.put(key, service);
      queue.add(service);
    }
  }

  void at(ServiceKey key, long dueNanos) {
    timers.set(key, dueNanos);
  }

  /** Decides again when another Service gives up an IP or changes how it shares one. */
  void whenAddressesChange(ServiceKey key) {
    unsatisfied.add(key);
  }

  void addressesChanged() {
    addressesChanged = true;
  }

  void remove(ServiceKey key) {
    Service old = queued.remove(key);
    if (old != null) {
      queue.remove(old);
    }
    timers.cancel(key);
    unsatisfied.remove(key);
  }

  void tick(long nowNanos) {
    timers.fire(nowNanos, this::now);
  }

  @Nullable Service poll() {
    if (addressesChanged) {
      addressesChanged = false;
      List.copyOf(unsatisfied).forEach(this::now);
    }
    Service first = queue.pollFirst();
    if (first != null) {
      queued.remove(first.key());
    }
    return first;
  }

  long deadlineNanos() {
    return timers.deadlineNanos();
  }
}
