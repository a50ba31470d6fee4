package dev.starling.speaker.feature.serviceroute;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.RouteTable;
import dev.starling.arpndp.link.RouteTable.Entry;
import dev.starling.core.announce.serviceroute.RouteWish;
import dev.starling.core.announce.serviceroute.ServiceRoute;
import dev.starling.core.announce.serviceroute.ServiceRouteProblem;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.host.HostSnapshot;
import dev.starling.status.serviceroute.ServiceRouteFields;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the kernel's routes in line with the core's last request. For one thread; any thread may
 * read the status and the problems. The keeper never replaces a route, because the kernel might
 * replace another program's. A refused route demotes no node, because all hosts would usually fail
 * alike.
 */
final class RouteKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(RouteKeeper.class);

  /**
   * A request of this age adds and renews no route. The core repeats its request each second, so
   * this age means that the event loop has stalled.
   */
  private static final long FRESH_NANOS = 2_000_000_000L;

  private static final int PROBLEMS_MAX = 8;

  private final HostNetwork host;
  private final RouteTable table;
  private final LongSupplier clock;

  /** The routes that this speaker removes when the core does not want them. */
  private final Set<ServiceRoute.Key> managed = new HashSet<>();

  private RouteWish asked = RouteWish.NONE;
  private RouteWish desired = RouteWish.NONE;
  private boolean tunnelled;
  private long requestNanos;
  private int lifetimeSeconds;
  private boolean renewalDue;
  private volatile List<ServiceRoute> planned = List.of();

  /** Services may share a route. This has the route of the one whose address keeps it here. */
  private volatile Map<ServiceRoute.Key, ServiceRoute> holders = Map.of();

  private volatile Set<ServiceRoute.Key> present = Set.of();
  private volatile Map<ServiceRoute.Key, String> failures = Map.of();

  RouteKeeper(HostNetwork host, RouteTable table, LongSupplier clock) {
    this.host = host;
    this.table = table;
    this.clock = clock;
  }

  /** Records a request that the core has made at {@code madeNanos}, for {@link #reconcile}. */
  void request(RouteWish next, int seconds, long madeNanos) {
    asked = next;
    shape();
    lifetimeSeconds = seconds;
    requestNanos = madeNanos;
    renewalDue = true;
  }

  /** Removes the routes of earlier speakers that this one does not want. */
  void removeLeftovers() {
    try {
      Stream.concat(table.list(false).stream(), table.list(true).stream())
          .filter(Entry::isOfService)
          .forEach(entry -> managed.add(keyOf(entry)));
    } catch (IOException e) {
      LOG.debug("cannot list the routes: {}", e.getMessage());
    }
    reconcile();
  }

  /** Removes the routes, except those of the {@code kept} services, which the next speaker gets. */
  void close(Set<String> kept) {
    asked.all().forEach(this::manage);
    List<ServiceRoute> staying =
        Stream.of(installed(), desired.wanted(), desired.all())
            .flatMap(List::stream)
            .filter(route -> kept.contains(route.service()))
            .toList();
    asked = new RouteWish(asked.all(), List.of(), staying);
    shape();
    reconcile();
  }

  /** Adds, renews and removes routes. On a standby it makes no netlink request. */
  void reconcile() {
    asked.wanted().forEach(this::manage);
    Map<ServiceRoute.Key, String> failed = new LinkedHashMap<>();
    Set<ServiceRoute.Key> found = new HashSet<>();
    Map<ServiceRoute.Key, ServiceRoute> held = new HashMap<>();
    try {
      if (asked.wanted().stream().anyMatch(it -> !it.equals(it.whole()))) {
        tunnelled = table.suppressesDefault();
        shape();
      }
      List<Entry> entries = list();
      removeUnwanted(entries, found, failed);
      if (!desired.wanted().isEmpty()) {
        HostSnapshot now = HostSnapshot.read(host);
        desired
            .wanted()
            .forEach(
                route ->
                    held.merge(route.key(), route, (a, b) -> now.of(a.ip()).isEmpty() ? b : a));
        keepWanted(held, now, entries, found, failed);
      }
    } catch (IOException e) {
      managed.forEach(key -> failed.put(key, "netlink fails (" + e.getMessage() + ")"));
      found.addAll(present);
    }
    Stream.of(desired.wanted(), desired.fading(), desired.all())
        .flatMap(List::stream)
        .forEach(route -> held.putIfAbsent(route.key(), route));
    holders = held;
    renewalDue = false;
    present = found;
    failures = failed;
  }

  /* An earlier speaker may have left the other form of a default route. */
  private void manage(ServiceRoute route) {
    managed.addAll(List.of(route.key(), route.whole().key()));
  }

  /* The halves of a default route would precede a tunnel, and leak its traffic. */
  private void shape() {
    UnaryOperator<List<ServiceRoute>> whole =
        all -> all.stream().map(ServiceRoute::whole).distinct().toList();
    desired =
        tunnelled
            ? new RouteWish(
                whole.apply(asked.all()), whole.apply(asked.wanted()), whole.apply(asked.fading()))
            : asked;
    planned = desired.all();
  }

  private List<Entry> list() throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (boolean ipv6 : List.of(false, true)) {
      if (managed.stream().anyMatch(key -> key.isIpv6() == ipv6)) {
        entries.addAll(table.list(ipv6));
      }
    }
    return entries;
  }

  private void removeUnwanted(
      List<Entry> entries, Set<ServiceRoute.Key> found, Map<ServiceRoute.Key, String> failed) {
    Set<ServiceRoute.Key> unwanted = new HashSet<>(managed);
    desired.wanted().forEach(route -> unwanted.remove(route.key()));
    for (Entry entry : entries) {
      ServiceRoute.Key key = keyOf(entry);
      if (!unwanted.contains(key)) {
        continue;
      }
      if (desired.fading().stream()
          .anyMatch(it -> it.key().equals(key) || it.whole().key().equals(key))) {
        found.add(key);
        continue;
      }
      try {
        table.remove(entry);
        log("route-removed", "removed the route {}", key.toString());
      } catch (IOException e) {
        found.add(key);
        failed.put(key, String.valueOf(e.getMessage()));
      }
    }
    unwanted.removeAll(found);
    managed.removeAll(unwanted);
  }

  private void keepWanted(
      Map<ServiceRoute.Key, ServiceRoute> held,
      HostSnapshot now,
      List<Entry> entries,
      Set<ServiceRoute.Key> found,
      Map<ServiceRoute.Key, String> failed) {
    // Add the routes without a gateway first: another route may need one to reach its gateway.
    List<ServiceRoute> directFirst =
        desired.wanted().stream()
            .filter(route -> route.equals(held.get(route.key())))
            .sorted(Comparator.comparing(route -> route.via() != null))
            .toList();
    for (ServiceRoute route : directFirst) {
      List<Entry> same = entries.stream().filter(it -> keyOf(it).equals(route.key())).toList();
      try {
        if (keep(route, same, now)) {
          found.add(route.key());
        }
      } catch (IOException e) {
        failed.put(route.key(), String.valueOf(e.getMessage()));
      }
    }
  }

  /** Adds, corrects or renews one route, and returns whether the kernel has it afterwards. */
  private boolean keep(ServiceRoute route, List<Entry> sameKey, HostSnapshot now)
      throws IOException {
    if (clock.getAsLong() - requestNanos >= FRESH_NANOS) {
      return !sameKey.isEmpty();
    }
    int device = deviceOf(route, now);
    boolean addressed = !now.of(route.ip()).isEmpty();
    Entry wanted = entryOf(route, Math.max(device, 0));
    Entry match = null;
    for (Entry entry : sameKey) {
      if (match == null && addressed && device >= 0 && matches(wanted, entry)) {
        match = entry;
      } else {
        table.remove(entry);
      }
    }
    if (device < 0) {
      throw new IOException("this host has no interface " + route.link());
    }
    if (!addressed) {
      throw new IOException("this host lacks the address " + route.ip());
    }
    if (match == null) {
      table.add(wanted, lifetimeSeconds);
      log("route-added", "added the route {}", route.text());
    } else if (renewalDue && route.key().isIpv6()) {
      table.renew(match, lifetimeSeconds);
    }
    return true;
  }

  /** Returns the index of the route's link: 0 if it names none, -1 if the host lacks that link. */
  private static int deviceOf(ServiceRoute route, HostSnapshot now) {
    return route.link() == null
        ? 0
        : now.devices().values().stream()
            .filter(device -> device.name().equals(route.link()))
            .mapToInt(HostNetwork.Device::index)
            .findAny()
            .orElse(-1);
  }

  private static boolean matches(Entry wanted, Entry entry) {
    return Objects.equals(wanted.via(), entry.via())
        && Objects.equals(wanted.source(), entry.source())
        && wanted.onLink() == entry.onLink()
        && (wanted.device() == 0 || wanted.device() == entry.device());
  }

  private static Entry entryOf(ServiceRoute route, int device) {
    ServiceRoute.Key key = route.key();
    return new Entry(
        key.to().first().address(),
        key.to().length(),
        key.metric(),
        key.table(),
        addressOf(route.via()),
        device,
        addressOf(route.source()),
        route.onLink());
  }

  private static @Nullable InetAddress addressOf(@Nullable ServiceIp ip) {
    return ip == null ? null : ip.address();
  }

  private static ServiceRoute.Key keyOf(Entry entry) {
    var to = new Subnet(new ServiceIp(entry.to()), entry.prefixLength());
    return new ServiceRoute.Key(to, entry.metric(), entry.table());
  }

  private static void log(String event, String text, String route) {
    LOG.atInfo().addKeyValue("event", event).addKeyValue("route", route).log(text, route);
  }

  /** Returns the routes that this speaker has in the kernel, a shared one only once. */
  List<ServiceRoute> installed() {
    Set<ServiceRoute.Key> keys = present;
    return planned.stream()
        .filter(route -> keys.contains(route.key()))
        .map(route -> holders.getOrDefault(route.key(), route))
        .distinct()
        .toList();
  }

  List<ServiceRouteFields.Route> status() {
    Set<ServiceRoute.Key> keys = present;
    Map<ServiceRoute.Key, String> failed = failures;
    List<ServiceRouteFields.Route> all = new ArrayList<>();
    for (ServiceRoute route : planned) {
      String state = keys.contains(route.key()) ? "installed" : "standby";
      String error = failed.getOrDefault(route.key(), "");
      all.add(
          new ServiceRouteFields.Route(
              route.service(), route.text(), error.isEmpty() ? state : "failed", error));
    }
    return all;
  }

  List<Problem> problems() {
    return failures.entrySet().stream()
        .limit(PROBLEMS_MAX)
        .map(each -> problem(each.getKey(), each.getValue()))
        .toList();
  }

  private Problem problem(ServiceRoute.Key key, String error) {
    ServiceRoute holder = holders.get(key);
    String route =
        holder == null ? key.toString() : holder.text() + " of the service " + holder.service();
    return ServiceRouteProblem.ROUTE_FAILED.of(
        "The speaker cannot manage the route " + route + ", because " + error + ".",
        "Correct the route in the settings, or the host's network. The speaker tries each second.");
  }
}
