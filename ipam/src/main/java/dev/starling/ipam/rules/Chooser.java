package dev.starling.ipam.rules;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.Family;
import dev.starling.ipam.model.Finding.Cause;
import dev.starling.ipam.model.IpRange;
import dev.starling.ipam.model.Pool;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.rules.Decision.Refuse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses IPs for one Service: the requested ones, or from the requested or the best pool. */
final class Chooser {
  /** The number of pools that a refusal names. */
  private static final int REASONS_MAX = 4;

  private final Service service;
  private final Responsibility responsibility;
  private final PoolTable table;
  private final Namespaces namespaces;
  private final AddressBook book;
  private final List<ServiceIp> ipsOfPartners;

  /** What the Service gets if it can: its IPs before a restore, and its external IPs. */
  private final List<ServiceIp> preferred;

  Chooser(Service service, Rules rules) {
    this.service = service;
    responsibility = rules.responsibility();
    table = rules.table();
    namespaces = rules.namespaces();
    book = rules.book();
    ipsOfPartners = book.ipsOfPartners(service);
    preferred = Stream.concat(former(), new ExternalIps(rules).wanted(service).stream()).toList();
  }

  /* A claim outranks the annotation, which an older release does not update. */
  private Stream<ServiceIp> former() {
    if (!service.ips().isEmpty()) {
      return Stream.empty();
    }
    List<ServiceIp> claimed = book.holds().of(service.key());
    List<ServiceIp> recorded =
        RequestedIps.split(service.recordedIps()).stream()
            .flatMap(text -> Stream.ofNullable(ServiceIp.parse(text)))
            .toList();
    return Stream.concat(recorded.stream(), claimed.stream())
        .sorted(Comparator.comparing(ip -> !claimed.contains(ip)));
  }

  Decision choose(List<ServiceIp> requested) {
    if (table.pools().all().isEmpty()) {
      return Refuse.failed(
          Cause.NO_ADDRESS,
          "there is no pool; set kubernetes.pools (with Helm: addresses), or create an"
              + " IPAddressPool in the speakers' namespace");
    }
    if (!requested.isEmpty()) {
      return requestedIps(requested);
    }
    List<ServiceIp> cleared = book.tenure(service).cleared();
    if (!cleared.isEmpty() && requestedIps(cleared) instanceof Decision.Write write) {
      return write;
    }
    if (book.holds().of(service.key()).stream().anyMatch(this::isUnsettled)) {
      return new Decision.Wait();
    }
    if (!service.requestedPool().isEmpty()) {
      return requestedPool();
    }
    Decision.Write write = withPreferred();
    return write != null ? write : automatic();
  }

  /** Returns whether another Service's attempt is in the way. It will meet the claim and end. */
  private boolean isUnsettled(ServiceIp ip) {
    return book.holders(ip).isEmpty()
        && (book.isBlocked(ip)
            || book.users(ip).stream().anyMatch(other -> book.holds().excludes(other.key(), ip)));
  }

  /** A preferred IP selects its pool, as a requested one does. */
  private Decision.@Nullable Write withPreferred() {
    for (ServiceIp ip : preferred) {
      Pool pool = table.having(List.of(ip));
      Decision.Write write = pool == null || closure(pool) != null ? null : bestOf(List.of(pool));
      if (write != null && write.ips().contains(ip)) {
        return write;
      }
    }
    return null;
  }

  private Decision requestedIps(List<ServiceIp> ips) {
    List<Family> families = service.spec().families();
    boolean fits =
        ips.size() == families.size()
            && families.containsAll(ips.stream().map(Family::of).toList());
    if (!fits && !RequestedIps.isFreeForm(service)) {
      return invalid("the Service requests " + ips + ", but its IP families are " + families);
    }
    Pool pool = table.having(ips);
    if (pool == null) {
      return invalid("no pool has the requested " + ips + avoidance(ips));
    }
    String wanted = service.requestedPool();
    if (!wanted.isEmpty() && !wanted.equals(pool.name())) {
      return invalid(
          "the requested %s is in pool %s, not in the requested pool %s"
              .formatted(ips, pool.name(), RequestedIps.quoted(wanted)));
    }
    String closed = closure(pool);
    if (closed != null) {
      return invalid(closed);
    }
    for (ServiceIp ip : ips) {
      String obstacle = obstacle(ip);
      if (obstacle != null) {
        return Refuse.failed(
            book.isReserved(ip) ? Cause.INVALID_REQUEST : Cause.CONFLICT, obstacle);
      }
    }
    return ips.stream().anyMatch(book::isBlocked)
        ? new Decision.Wait()
        : new Decision.Write(ips, pool.name(), null);
  }

  private String avoidance(List<ServiceIp> ips) {
    for (Pool pool : table.pools().all()) {
      for (ServiceIp ip : ips) {
        if (pool.avoids(ip) && pool.ranges().stream().anyMatch(range -> range.contains(ip))) {
          return "; avoidBuggyIPs excludes " + ip + " from pool " + pool.name();
        }
      }
    }
    return ips.size() > 1 ? "; both must be in one pool" : "";
  }

  private Decision requestedPool() {
    Pool pool = table.named(service.requestedPool());
    if (pool == null) {
      return invalid(
          "the requested pool %s does not exist; the pools are %s%s"
              .formatted(
                  RequestedIps.quoted(service.requestedPool()),
                  joined(table.pools().all().stream().map(Pool::name).toList(), ", "),
                  table.pools().fromSettings()
                      ? " of the settings, since the speakers' namespace has no IPAddressPool"
                      : ""));
    }
    String closed = closure(pool);
    if (closed != null) {
      return invalid(closed);
    }
    Decision.Write write = bestOf(List.of(pool));
    return write != null ? write : exhausted(List.of(pool), List.of());
  }

  private Decision automatic() {
    List<Pool> open = new ArrayList<>();
    List<String> closed = new ArrayList<>();
    for (Pool pool : table.pools().all()) {
      String why = pool.autoAssign() ? closure(pool) : "pool " + pool.name() + " has no autoAssign";
      if (why == null) {
        open.add(pool);
      } else {
        closed.add(why);
      }
    }
    open.sort(Comparator.comparingLong(Chooser::rank));
    Decision.Write write = bestOf(open.stream().filter(pool -> pool.scope() != null).toList());
    if (write == null) {
      write = bestOf(open.stream().filter(pool -> pool.scope() == null).toList());
    }
    return write != null ? write : exhausted(open, closed);
  }

  private static long rank(Pool pool) {
    Pool.Scope scope = pool.scope();
    return scope == null || scope.priority() <= 0 ? Long.MAX_VALUE : scope.priority();
  }

  /** Returns the first pool with all families, or else what a Service that prefers both takes. */
  private Decision.@Nullable Write bestOf(List<Pool> pools) {
    List<Pool> ordered = new ArrayList<>(pools);
    ordered.sort(Comparator.comparing(pool -> !hasPartner(pool)));
    List<Family> families = service.spec().families();
    List<List<Family>> options = new ArrayList<>();
    options.add(families.stream().sorted().toList());
    if (Rules.prefersDualStack(service)) {
      families.forEach(family -> options.add(List.of(family)));
    }
    for (List<Family> option : options) {
      for (Pool pool : ordered) {
        List<ServiceIp> ips =
            option.stream().flatMap(family -> Stream.ofNullable(pick(pool, family))).toList();
        if (ips.size() == option.size()) {
          return new Decision.Write(ips, pool.name(), null);
        }
      }
    }
    return null;
  }

  private boolean hasPartner(Pool pool) {
    return service.spec().families().stream()
        .anyMatch(family -> firstUsable(ipsOfPartners, pool, family) != null);
  }

  /**
   * Returns an address of a pool, or null. The Service's own comes first, then a preferred one,
   * then that of an earlier attempt, whose claim may exist, then a sharing partner's, then the
   * first free one. One that is held for a restore comes last.
   */
  @Nullable ServiceIp pick(Pool pool, Family family) {
    for (List<ServiceIp> ips :
        List.of(service.ips(), preferred, book.planned(service.key()), ipsOfPartners)) {
      ServiceIp ip = firstUsable(ips, pool, family);
      if (ip != null) {
        return ip;
      }
    }
    for (IpRange range : pool.ranges()) {
      ServiceIp ip = range.family() == family ? book.firstFree(pool, range) : null;
      if (ip != null) {
        return ip;
      }
    }
    return book.holds()
        .ips()
        .filter(ip -> fits(ip, pool, family) && book.holders(ip).isEmpty())
        .findFirst()
        .orElse(null);
  }

  private @Nullable ServiceIp firstUsable(List<ServiceIp> ips, Pool pool, Family family) {
    return ips.stream()
        .filter(ip -> fits(ip, pool, family) && !isHeldForAnother(ip))
        .findFirst()
        .orElse(null);
  }

  private boolean fits(ServiceIp ip, Pool pool, Family family) {
    return Family.of(ip) == family
        && pool.contains(ip)
        && !book.isBlocked(ip)
        && obstacle(ip) == null
        && !isInUse(ip);
  }

  private boolean isInUse(ServiceIp ip) {
    return book.otherHost(ip) != null && book.holders(ip).isEmpty();
  }

  private boolean isHeldForAnother(ServiceIp ip) {
    return book.holds().excludes(service.key(), ip) && book.holders(ip).isEmpty();
  }

  /** Returns why the Service cannot have {@code ip} of {@code pool}, or null if it can. */
  @Nullable String refusal(ServiceIp ip, Pool pool) {
    String closed = closure(pool);
    String why = closed != null ? closed : obstacle(ip);
    if (why != null) {
      return why;
    }
    if (isInUse(ip)) {
      return "another host answers for it: " + book.otherHost(ip);
    }
    return book.isBlocked(ip) || isHeldForAnother(ip) ? "its claim names another Service" : null;
  }

  private @Nullable String obstacle(ServiceIp ip) {
    if (book.isReserved(ip)) {
      return ip + " is the address of a node or gateway";
    }
    List<Service> others =
        book.users(ip).stream().filter(other -> !other.key().equals(service.key())).toList();
    for (Service other : others) {
      String conflict = Sharing.conflict(service, other, responsibility);
      if (conflict != null) {
        return "Service " + other.key() + " has " + ip + ", and " + conflict;
      }
    }
    for (Service other : book.naming(ip)) {
      if (yieldsTo(other, ip)) {
        return "Service " + other.key() + " has " + ip + " in spec.externalIPs";
      }
    }
    return others.size() < Sharing.HOLDERS_MAX
        ? null
        : Sharing.HOLDERS_MAX + " Services share " + ip + ", which is the limit";
  }

  /* Any user can name any address, so that takes it from no holder and no older Service. */
  private boolean yieldsTo(Service naming, ServiceIp ip) {
    boolean first =
        service.spec().externalIps().contains(ip) && Service.BY_AGE.compare(service, naming) <= 0;
    return !first && !service.ips().contains(ip) && !naming.ips().contains(ip);
  }

  private @Nullable String closure(Pool pool) {
    String fault = table.faultOf(pool.name());
    return fault != null ? fault : namespaces.exclusion(pool, service);
  }

  private Decision exhausted(List<Pool> open, List<String> closed) {
    List<String> reasons = new ArrayList<>();
    ipsOfPartners.stream()
        .filter(ip -> open.stream().anyMatch(pool -> pool.contains(ip)))
        .flatMap(ip -> Stream.ofNullable(obstacle(ip)))
        .findFirst()
        .ifPresent(reasons::add);
    for (Pool pool : open) {
      service.spec().families().stream()
          .filter(family -> pick(pool, family) == null)
          .forEach(family -> reasons.add(shortage(pool, family)));
    }
    reasons.addAll(closed);
    return Refuse.failed(Cause.NO_ADDRESS, joined(reasons, "; "));
  }

  String shortage(Pool pool, Family family) {
    List<String> reserved = book.reservedIn(pool, family).stream().map(ServiceIp::text).toList();
    String owners =
        joined(reserved, ", ")
            + (reserved.size() == 1
                ? " is the address of a node or gateway"
                : " are addresses of nodes or gateways");
    if (!reserved.isEmpty() && reserved.size() >= pool.size(family)) {
      return "pool %s needs an %s address that no machine has: %s"
          .formatted(pool.name(), family, owners);
    }
    String free = pool.size(family) == 0 ? "" : "free ";
    return "pool "
        + pool.name()
        + " has no "
        + free
        + family
        + " address"
        + (reserved.isEmpty() ? "" : ", and " + owners)
        + otherHosts(pool, family);
  }

  private String otherHosts(Pool pool, Family family) {
    List<String> hosts =
        book.inUse().keySet().stream()
            .filter(ip -> Family.of(ip) == family && pool.contains(ip) && book.users(ip).isEmpty())
            .map(ip -> ip + " (" + book.otherHost(ip) + ")")
            .toList();
    return hosts.isEmpty() ? "" : ", and other hosts answer for " + joined(hosts, ", ");
  }

  private static String joined(List<String> parts, String separator) {
    int more = parts.size() - REASONS_MAX;
    return more > 0
        ? String.join(separator, parts.subList(0, REASONS_MAX)) + " (and " + more + " more)"
        : String.join(separator, parts);
  }

  private static Decision invalid(String why) {
    return Refuse.failed(Cause.INVALID_REQUEST, why);
  }
}
