package dev.starling.core.absence.primary;

import dev.starling.core.health.Roles;
import dev.starling.core.health.Roles.Role;
import dev.starling.core.ownership.placement.Takeover;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The IPs for which this host may be the primary. An IP counts from its claim on, before the
 * commands have heard of that, and until they report its demotion.
 */
final class OwnRoles {
  private Roles reported = new Roles(-1, Map.of());
  private Set<ServiceIp> owned = Set.of();
  private long claims;

  /** The number of the last claim of each IP, until the commands have seen it. */
  private final Map<ServiceIp, Long> unreported = new HashMap<>();

  /** The IPs that got another primary after their demotion had begun here. */
  private final Set<ServiceIp> superseded = new HashSet<>();

  /** The IPs of the previous speaker, until a command has run or a peer has become the primary. */
  private final Set<ServiceIp> inherited = new HashSet<>();

  private Declaration declaration = Declaration.NONE;
  private Set<ServiceIp> kept = Set.of();
  private Set<ServiceIp> undemoted = Set.of();
  private boolean demoting;

  void reported(Roles roles) {
    reported = roles;
    unreported.values().removeIf(claim -> claim <= roles.claims());
  }

  void inherit(Set<ServiceIp> ips) {
    inherited.addAll(ips);
  }

  /** Takes the owned IPs that have a takeover rule. */
  void elected(Set<ServiceIp> now) {
    if (!owned.containsAll(now)) {
      claims++;
      now.stream().filter(ip -> !owned.contains(ip)).forEach(ip -> unreported.put(ip, claims));
    }
    owned = now;
  }

  /**
   * Derives the declaration.
   *
   * @param servedLast tests whether no other node has served an IP after this one
   * @param elsewhere tests whether a member declares an IP
   */
  void update(
      Map<ServiceIp, Takeover> takeovers,
      Predicate<ServiceIp> servedLast,
      Predicate<ServiceIp> elsewhere) {
    unreported.keySet().removeIf(ip -> !takeovers.getOrDefault(ip, Takeover.AT_ONCE).promotes());
    superseded.removeIf(ip -> owned.contains(ip) || !reported.byIp().containsKey(ip));
    inherited.removeIf(elsewhere);
    SortedMap<ServiceIp, Declaration.Entry> entries = new TreeMap<>();
    Set<ServiceIp> nextKept = new HashSet<>();
    Set<ServiceIp> nextUndemoted = new HashSet<>();
    boolean partial = false;
    demoting = false;
    for (var each : takeovers.entrySet()) {
      ServiceIp ip = each.getKey();
      Takeover takeover = each.getValue();
      Role role = takeover.promotes() ? roleOf(ip) : lastRole(ip, servedLast);
      partial |= role == Role.UNKNOWN;
      if (role == null || role == Role.UNKNOWN) {
        continue;
      }
      if (role != Role.PRIMARY && !owned.contains(ip) && elsewhere.test(ip)) {
        superseded.add(ip);
      }
      boolean failed = hasFailed(ip) && !superseded.contains(ip);
      entries.put(ip, new Declaration.Entry(takeover.delayNanos(), failed));
      demoting |= takeover.isOrdered() && role != Role.UNDEMOTED;
      if (failed) {
        nextUndemoted.add(ip);
      }
      if (role == Role.PRIMARY || role == Role.RESUMED) {
        nextKept.add(ip);
      }
    }
    // An edit has removed these IPs here, and a peer that still lists them waits for the release.
    reported
        .byIp()
        .forEach(
            (ip, role) -> {
              if (role != Role.UNKNOWN && !takeovers.containsKey(ip)) {
                entries.put(ip, new Declaration.Entry(0, false));
              }
            });
    declaration = new Declaration(partial, entries);
    kept = nextKept;
    undemoted = nextUndemoted;
  }

  private @Nullable Role roleOf(ServiceIp ip) {
    Role role = reported.claims() < 0 ? Role.UNKNOWN : reported.byIp().get(ip);
    boolean claimed = owned.contains(ip) || unreported.containsKey(ip);
    if (role == Role.UNDEMOTED || role == Role.RESUMED) {
      return claimed ? Role.RESUMED : role;
    }
    return claimed || (role == Role.UNKNOWN && inherited.contains(ip)) ? Role.PRIMARY : role;
  }

  /** A service that promotes nothing has no commands to wait for. */
  private @Nullable Role lastRole(ServiceIp ip, Predicate<ServiceIp> servedLast) {
    return owned.contains(ip) || servedLast.test(ip) ? Role.PRIMARY : null;
  }

  long claims() {
    return claims;
  }

  Declaration declaration() {
    return declaration;
  }

  Set<ServiceIp> kept() {
    return kept;
  }

  Set<ServiceIp> undemoted() {
    return undemoted;
  }

  /** Whether a successor waits for a demotion that has neither succeeded nor failed. */
  boolean owesDemotion() {
    return demoting;
  }

  /** Whether the last demotion of an IP has failed. */
  boolean hasFailed(ServiceIp ip) {
    Role role = reported.byIp().get(ip);
    return role == Role.UNDEMOTED || role == Role.RESUMED;
  }
}
