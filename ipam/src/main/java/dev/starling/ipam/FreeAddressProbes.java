package dev.starling.ipam;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.IpRange;
import dev.starling.ipam.model.Pool;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.ipam.rules.AddressBook;
import dev.starling.ipam.rules.AssignmentRules;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Asks the segment for addresses before they are assigned, and records in the book those that
 * another host answers for. Addresses go in batches, so a burst of Services shares the wait.
 */
final class FreeAddressProbes {
  private static final int BATCH_MAX = 128;
  private static final int OPEN_MAX = 2;
  private static final int IN_USE_MAX = 4_096;

  /** Hosts come in runs, as in a DHCP range. After a reply, this many addresses are asked for. */
  private static final int LOOK_AHEAD = 16;

  private static final long VALID_NANOS = Duration.ofSeconds(30).toNanos();

  private final boolean enabled;
  private final DueServices agenda;
  private final Supplier<AssignmentRules> rules;
  private final AddressBook book;
  private final LongSupplier clock;

  /** The addresses that are queued or asked for, with the Services that await the result. */
  private final Map<ServiceIp, Set<ServiceKey>> awaited = new HashMap<>();

  private final Deque<ServiceIp> queue = new ArrayDeque<>();
  private final KeyedDeadlines<ServiceIp> free = new KeyedDeadlines<>();
  private final KeyedDeadlines<ServiceIp> inUse = new KeyedDeadlines<>();
  private int open;

  FreeAddressProbes(
      boolean enabled, DueServices agenda, Supplier<AssignmentRules> rules, LongSupplier clock) {
    this.enabled = enabled;
    this.agenda = agenda;
    this.rules = rules;
    this.clock = clock;
    book = rules.get().book();
  }

  /** Returns whether a result is missing. The Service is then decided again when it arrives. */
  boolean await(ServiceKey key, List<ServiceIp> ips) {
    List<ServiceIp> unknown = ips.stream().filter(this::isUnknown).toList();
    unknown.forEach(ip -> ask(ip).add(key));
    return !unknown.isEmpty();
  }

  private boolean isUnknown(ServiceIp ip) {
    return enabled && !isOurs(ip) && book.otherHost(ip) == null;
  }

  private boolean isOurs(ServiceIp ip) {
    return free.isSet(ip) || !book.holders(ip).isEmpty();
  }

  private Set<ServiceKey> ask(ServiceIp ip) {
    if (!awaited.containsKey(ip)) {
      queue.add(ip);
    }
    return awaited.computeIfAbsent(ip, _ -> new TreeSet<>());
  }

  /** A Service has given up {@code ip}. Its owner may still answer, and is no other host. */
  void released(ServiceIp ip) {
    if (enabled && book.otherHost(ip) == null) {
      free.set(ip, clock.getAsLong() + VALID_NANOS);
    }
  }

  /** Drops old results. While a Service lacks an address, it asks again for those in use. */
  void expire(BooleanSupplier shortage) {
    free.fire(clock.getAsLong(), _ -> {});
    List<ServiceIp> expired = new ArrayList<>();
    inUse.fire(clock.getAsLong(), expired::add);
    boolean needed = !expired.isEmpty() && shortage.getAsBoolean();
    for (ServiceIp ip : expired) {
      if (needed && rules.get().table().having(List.of(ip)) != null) {
        ask(ip);
      } else {
        forgetHost(ip);
      }
    }
  }

  void send(Calls calls) {
    while (!queue.isEmpty() && open < OPEN_MAX && calls.hasRoom()) {
      List<ServiceIp> batch = new ArrayList<>();
      while (!queue.isEmpty() && batch.size() < BATCH_MAX) {
        batch.add(queue.remove());
      }
      open++;
      calls.call(new Request.Probe(batch), reply -> answered(batch, reply));
    }
  }

  /* A probe that fails finds nobody: it must not stop the assignment. */
  private void answered(List<ServiceIp> batch, Reply reply) {
    open--;
    Map<ServiceIp, String> hosts = reply instanceof Reply.Hosts(var found) ? found : Map.of();
    long expiry = clock.getAsLong() + VALID_NANOS;
    for (ServiceIp ip : batch) {
      Set<ServiceKey> services = Objects.requireNonNull(awaited.remove(ip));
      String host = hosts.get(ip);
      if (host == null || isOurs(ip) || book.inUse().size() >= IN_USE_MAX) {
        forgetHost(ip);
        free.set(ip, expiry);
      } else {
        book.markInUse(ip, host);
        inUse.set(ip, expiry);
        if (!services.isEmpty()) {
          lookAhead(ip);
        }
      }
      services.forEach(agenda::now);
    }
  }

  private void forgetHost(ServiceIp ip) {
    if (book.clearInUse(ip)) {
      agenda.addressesChanged();
    }
  }

  private void lookAhead(ServiceIp ip) {
    Pool pool = rules.get().table().having(List.of(ip));
    for (IpRange range : pool == null ? List.<IpRange>of() : pool.ranges()) {
      ServiceIp next = range.contains(ip) ? range.after(ip) : null;
      for (int i = 0; next != null && i < LOOK_AHEAD; i++) {
        if (isUnknown(next)) {
          ask(next);
        }
        next = range.after(next);
      }
    }
  }

  long deadlineNanos() {
    return inUse.deadlineNanos();
  }
}
