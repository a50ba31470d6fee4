package dev.starling.speaker.announce.address;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostNetwork.Address;
import dev.starling.arpndp.link.HostNetwork.Arp;
import dev.starling.arpndp.link.HostNetwork.Device;
import dev.starling.arpndp.link.HostNetwork.Lease;
import dev.starling.election.ServiceIp;
import dev.starling.membership.Problem;
import dev.starling.speaker.core.Effect.HoldAddresses;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.host.AddressAudit;
import dev.starling.speaker.host.AddressFindings;
import dev.starling.speaker.host.AddressFindings.Kind;
import dev.starling.speaker.host.ArpRules;
import dev.starling.speaker.host.HostSnapshot;
import java.io.IOException;
import java.net.Inet6Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the kernel in line with the core's last request. It changes only addresses of the form
 * that it adds itself, never the operator's. For one thread, but for the results.
 */
final class AddressKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(AddressKeeper.class);

  /** The core repeats its request each second, so an older one is from a stalled loop. */
  private static final long FRESH_NANOS = 2_000_000_000L;

  private static final long RENEW_MIN_NANOS = 500_000_000L;

  /** A node that is demoted for a failure stops trying, and must not look repaired at once. */
  private static final long FAILURE_NANOS = 30_000_000_000L;

  /** A single failed read must not move an IP. The addresses outlast this time. */
  private static final long UNREADABLE_NANOS = 2_000_000_000L;

  /** A failed renewal counts once the address is about to expire. */
  private static final int LAST_CHANCE_SECONDS = 2;

  private static final long ROUTE_WAIT_NANOS = 20_000_000L;
  private static final long ROUTE_POLL_NANOS = 100_000L;
  private static final long SYSCTL_LOG_NANOS = 60_000_000_000L;

  private record Failure(Kind kind, long nanos) {}

  private final HostNetwork host;
  private final Consumer<Event> events;
  private final LongSupplier clock;
  private final BooleanSupplier joined;
  private final Set<ServiceIp> held = new TreeSet<>();
  private final Set<ServiceIp> prolonged = new TreeSet<>();
  private final Map<ServiceIp, Failure> failures = new HashMap<>();

  private @Nullable HoldAddresses request;
  private long readNanos;
  private SortedSet<String> refused = new TreeSet<>();
  private long requestNanos;
  private long renewedNanos;
  private long movedNanos;
  private long sysctlLoggedNanos;
  private long confirmed;
  private boolean adopting;
  private volatile List<Problem> problems = List.of();
  private volatile Map<String, List<String>> links = Map.of();
  private final LongAdder errors = new LongAdder();

  /** Until {@code joined} is true, the keeper reports obstacles and changes nothing. */
  AddressKeeper(
      HostNetwork host, Consumer<Event> events, LongSupplier clock, BooleanSupplier joined) {
    this.joined = joined;
    this.host = host;
    this.events = events;
    this.clock = clock;
    readNanos = clock.getAsLong() - UNREADABLE_NANOS;
    renewedNanos = clock.getAsLong() - RENEW_MIN_NANOS;
    movedNanos = renewedNanos;
    sysctlLoggedNanos = clock.getAsLong() - SYSCTL_LOG_NANOS;
  }

  /** Executes a request that the core has made at {@code madeNanos}. */
  void hold(HoldAddresses next, long madeNanos) {
    request = next;
    requestNanos = madeNanos;
    reconcile(next, /* renew= */ true);
  }

  /** Repairs what others have changed. Renews nothing. */
  void verify() {
    if (request != null) {
      reconcile(request, /* renew= */ false);
    }
  }

  /** Has the next pass remove the previous speaker's addresses that this one does not want. */
  void adoptLeftovers() {
    adopting = true;
  }

  /** Gives addresses a last lifetime, which later requests leave alone. */
  void prolong(Map<ServiceIp, Integer> seconds) {
    try {
      HostSnapshot now = HostSnapshot.read(host);
      seconds.forEach(
          (ip, time) -> {
            if (now.leases(ip).stream().anyMatch(at -> at.device() == HostNetwork.LOOPBACK)
                && attempt(ip, () -> host.renew(Lease.onLoopback(ip.address()), time))) {
              prolonged.add(ip);
            }
          });
    } catch (IOException e) {
      errors.increment();
      LOG.warn("cannot keep the addresses for their connections: {}", e.getMessage());
    }
  }

  Set<ServiceIp> prolonged() {
    return Set.copyOf(prolonged);
  }

  /** Whether this host may have to hold an address. */
  boolean isActive() {
    return request != null && !(request.services().isEmpty() && held.isEmpty());
  }

  /** Removes all of the speaker's addresses. */
  void close() {
    if (isActive()) {
      var none = new TreeSet<ServiceIp>();
      hold(new HoldAddresses(confirmed, new TreeMap<>(), none, none, 0, Map.of()), requestNanos);
    }
  }

  /**
   * Removes the speaker's addresses, except those that connections or the next speaker need.
   *
   * @param leftovers whether to remove those of the previous speaker too
   */
  void closeKeeping(Set<ServiceIp> kept, boolean leftovers) {
    if (leftovers && request != null) {
      held.addAll(request.services().keySet());
    }
    held.addAll(prolonged);
    prolonged.clear();
    held.removeAll(kept);
    close();
  }

  private void reconcile(HoldAddresses wish, boolean renew) {
    AddressFindings findings = new AddressFindings();
    Map<ServiceIp, Kind> obstacles = new HashMap<>();
    try {
      boolean active = joined.getAsBoolean();
      HostSnapshot now = HostSnapshot.read(host);
      findObstacles(wish, now, obstacles);
      readNanos = clock.getAsLong();
      boolean fresh = active && clock.getAsLong() - requestNanos < FRESH_NANOS;
      boolean changed = fresh && addMissing(wish, now, obstacles);
      confirm(wish);
      changed |= active && removeUnwanted(wish, now, obstacles);
      if (fresh && renew) {
        renew(wish, now, obstacles);
      }
      if (fresh && !wish.cards().isEmpty()) {
        restoreOwnSource(wish, now);
      }
      describe(wish, changed ? HostSnapshot.read(host) : now, findings);
    } catch (IOException e) {
      errors.increment();
      confirm(wish);
      if (clock.getAsLong() - readNanos < UNREADABLE_NANOS) {
        return;
      }
      Kind kind = AddressFindings.failed(String.valueOf(e.getMessage()));
      wish.services().keySet().forEach(ip -> obstacles.put(ip, kind));
    }
    failures.keySet().retainAll(wish.services().keySet());
    failures.values().removeIf(failure -> clock.getAsLong() - failure.nanos >= FAILURE_NANOS);
    failures.forEach((ip, failure) -> obstacles.putIfAbsent(ip, failure.kind));
    report(wish, obstacles, findings);
  }

  /** Finds the IPs that must not or cannot be added, after it has raised the sysctls. */
  private void findObstacles(HoldAddresses wish, HostSnapshot now, Map<ServiceIp, Kind> obstacles)
      throws IOException {
    Kind ipv4 = AddressFindings.DENIED;
    Kind ipv6 = AddressFindings.DENIED;
    if (host.mayChange()) {
      ipv4 = wish.services().keySet().stream().allMatch(ServiceIp::isIpv6) ? null : secureArp(now);
      ipv6 = host.hasIpv6() ? null : AddressFindings.NO_IPV6;
    }
    for (ServiceIp ip : wish.services().keySet()) {
      Kind kind = ip.isIpv6() ? ipv6 : ipv4;
      if (kind != null) {
        obstacles.put(ip, kind);
      }
    }
  }

  /** The kernel answers for an address on {@code lo} on every link, not only a service's. */
  private @Nullable Kind secureArp(HostSnapshot now) throws IOException {
    ArpRules rules = new ArpRules(host.arpOfAll());
    String leak = rules.leakAfterRaising(now.devices().values());
    if (leak != null) {
      return AddressFindings.unsafe(leak);
    }
    if (!joined.getAsBoolean()) {
      return null;
    }
    List<String> changed = new ArrayList<>();
    for (Device device : now.devices().values()) {
      Arp arp = rules.raised(device);
      if (device.resolves() && !arp.equals(device.arp())) {
        try {
          host.setArp(device.index(), arp);
        } catch (IOException e) {
          errors.increment();
          return AddressFindings.unsafe(
              "the sysctls of " + device.name() + " cannot be set (" + e.getMessage() + ")");
        }
        changed.add(device.name());
      }
    }
    logSysctls(changed);
    return null;
  }

  /* A container host gains links all the time. */
  private void logSysctls(List<String> changed) {
    if (!changed.isEmpty() && clock.getAsLong() - sysctlLoggedNanos >= SYSCTL_LOG_NANOS) {
      sysctlLoggedNanos = clock.getAsLong();
      LOG.atInfo()
          .addKeyValue("event", "arp-sysctls")
          .addKeyValue("links", changed)
          .log("raised arp_ignore to 1 and arp_announce to 2 on {}", String.join(", ", changed));
    }
  }

  private boolean addMissing(HoldAddresses wish, HostSnapshot now, Map<ServiceIp, Kind> obstacles)
      throws IOException {
    List<Lease> added = new ArrayList<>();
    var places = new LeasePlaces(now, wish.cards());
    for (ServiceIp ip : wish.wanted()) {
      for (Lease lease : places.of(ip)) {
        boolean present = now.of(ip).stream().anyMatch(at -> at.device() == lease.device());
        if (!present
            && !obstacles.containsKey(ip)
            && attempt(ip, () -> host.add(lease, wish.lifetimeSeconds()))) {
          added.add(lease);
        }
      }
    }
    // The kernel inserts the local route of an IPv6 address after its acknowledgement.
    long began = clock.getAsLong();
    for (Lease lease : added) {
      while (lease.ip() instanceof Inet6Address
          && !host.isLocal(lease.ip())
          && clock.getAsLong() - began < ROUTE_WAIT_NANOS) {
        LockSupport.parkNanos(ROUTE_POLL_NANOS);
      }
    }
    // Before the log lines, for which the claim need not wait.
    confirm(wish);
    for (Lease lease : added) {
      var ip = new ServiceIp(lease.ip());
      log(
          "address-added",
          held.add(ip) ? "added {} to {}" : "restored {} on {}",
          ip,
          now.nameOf(lease.device()));
    }
    return !added.isEmpty();
  }

  private void confirm(HoldAddresses wish) {
    if (confirmed != wish.number()) {
      confirmed = wish.number();
      events.accept(new Event.AddressesHeld(confirmed));
    }
  }

  private boolean removeUnwanted(
      HoldAddresses wish, HostSnapshot now, Map<ServiceIp, Kind> obstacles) {
    // An address that this speaker never wanted may be a live speaker's. A dead one's expires.
    wish.wanted().stream().filter(ip -> !now.leases(ip).isEmpty()).forEach(held::add);
    if (adopting) {
      adopting = false;
      wish.services().keySet().stream().filter(ip -> !now.leases(ip).isEmpty()).forEach(held::add);
    }
    boolean changed = false;
    var places = new LeasePlaces(now, wish.cards());
    for (ServiceIp ip : List.copyOf(held)) {
      boolean stays =
          wish.wanted().contains(ip) || wish.fading().contains(ip) || prolonged.contains(ip);
      if (!stays || obstacles.containsKey(ip)) {
        // After a failure the address expires.
        held.remove(ip);
      }
      for (Address at : now.leases(ip)) {
        boolean misplaced =
            wish.wanted().contains(ip)
                && places.of(ip).stream().noneMatch(lease -> LeasePlaces.matches(lease, at));
        var lease = new Lease(at.ip(), at.prefixLength(), at.device(), /* preferred= */ false);
        if ((misplaced || !held.contains(ip)) && attempt(ip, () -> host.remove(lease))) {
          log("address-removed", "removed {} from {}", ip, now.nameOf(at.device()));
          changed = true;
        }
      }
    }
    return changed;
  }

  private void renew(HoldAddresses wish, HostSnapshot now, Map<ServiceIp, Kind> obstacles) {
    boolean due = clock.getAsLong() - renewedNanos >= RENEW_MIN_NANOS;
    renewedNanos = due ? clock.getAsLong() : renewedNanos;
    var places = new LeasePlaces(now, wish.cards());
    for (ServiceIp ip : wish.wanted()) {
      for (Lease place : places.of(ip)) {
        Address lease =
            now.leases(ip).stream()
                .filter(at -> LeasePlaces.matches(place, at))
                .findFirst()
                .orElse(null);
        if (lease != null
            && !prolonged.contains(ip)
            && !obstacles.containsKey(ip)
            && (due || lease.validSeconds() < wish.lifetimeSeconds())) {
          boolean renewed = attempt(ip, () -> host.renew(place, wish.lifetimeSeconds()));
          if (!renewed && lease.validSeconds() > LAST_CHANCE_SECONDS) {
            failures.remove(ip);
          }
        }
      }
    }
  }

  private void restoreOwnSource(HoldAddresses wish, HostSnapshot now) throws IOException {
    // Each move causes another pass, so a kernel that keeps its order must not cause a busy loop.
    if (wish.wanted().isEmpty() || clock.getAsLong() - movedNanos < RENEW_MIN_NANOS) {
      return;
    }
    for (Address at : SourceOrder.ahead(host.addresses(), wish.wanted())) {
      var ip = new ServiceIp(at.ip());
      movedNanos = clock.getAsLong();
      if (now.devices().containsKey(at.device())
          && attempt(ip, () -> SourceOrder.moveBack(host, at, wish.lifetimeSeconds()))) {
        log(
            "address-added",
            "moved {} behind the host's own address on {}",
            ip,
            now.nameOf(at.device()));
      }
    }
  }

  private interface Change {
    void run() throws IOException;
  }

  private boolean attempt(ServiceIp ip, Change change) {
    try {
      change.run();
      failures.remove(ip);
      return true;
    } catch (IOException e) {
      errors.increment();
      Kind kind = AddressFindings.failed(String.valueOf(e.getMessage()));
      failures.put(ip, new Failure(kind, clock.getAsLong()));
      return false;
    }
  }

  private static void log(String event, String text, ServiceIp ip, String link) {
    LOG.atInfo()
        .addKeyValue("event", event)
        .addKeyValue("ip", ip.text())
        .log(text, ip.text(), link);
  }

  private void describe(HoldAddresses wish, HostSnapshot now, AddressFindings findings) {
    Map<String, List<String>> found = new HashMap<>();
    for (ServiceIp ip : wish.services().keySet()) {
      found.put(ip.text(), now.links(ip));
      AddressAudit.foreign(ip, now, findings);
    }
    links = found;
  }

  private void report(HoldAddresses wish, Map<ServiceIp, Kind> obstacles, AddressFindings found) {
    SortedSet<String> services = new TreeSet<>();
    wish.services()
        .forEach(
            (ip, service) -> {
              Kind kind = obstacles.get(ip);
              if (kind != null) {
                found.add(wish.cards().containsKey(ip) ? kind.forCard() : kind, ip);
                services.add(service);
              }
            });
    problems = found.problems();
    if (!services.equals(refused)) {
      refused = services;
      events.accept(new Event.AddressesRefused(services));
    }
  }

  List<Problem> problems() {
    return problems;
  }

  /** Returns the links that have each managed IP. */
  Map<String, List<String>> links() {
    return links;
  }

  long errors() {
    return errors.sum();
  }
}
