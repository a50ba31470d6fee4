package dev.starling.core.announce.address;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.placement.LocalHealth;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.KernelWait;
import dev.starling.core.step.RoutinePart;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which service IPs belong on this host as addresses, from the plan, the election, the
 * health and the lease.
 *
 * <p>Suppose that an IP with {@code address: owner} moves from n1 to n2. A kernel drops the packets
 * for an address that it lacks. So n2 announces the IP only after its kernel has added the address
 * ({@link KernelWait}), and n1 keeps the address until the clients have followed ({@link
 * ReleaseGrace}). See {@code AddressSimTest.aDrainLeavesNoMomentWithoutAnAnswerAndAnAddress}.
 *
 * <p>An address is <i>wanted</i> while this node serves the IP with its lease, announces its route,
 * or still gets its traffic after a move. With {@code address: healthy}, a healthy candidate wants
 * it too. A step renews the wanted addresses each second, so the kernel removes those of a dead or
 * stalled speaker by itself.
 *
 * <p>During the release grace, and while an owner lacks its lease, an address is <i>fading</i>: it
 * stays, but is neither added nor renewed. A speaker that wakes from a long stall therefore does
 * not restore an address that a peer may have taken ({@code
 * AddressSimTest.aSlowOwnerKeepsItsAddressAndAStalledOneDoesNotRestoreIt}).
 */
public final class HostAddresses implements RoutinePart {
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long RENEW_NANOS = SECOND_NANOS;
  private static final int LIFETIME_MIN_SECONDS = 5;

  /** The speaker recognises its addresses by a lifetime of at most this. */
  private static final int LIFETIME_MAX_SECONDS = 300;

  /** Observers wait for up to four timeouts before they evict a slow owner. */
  private static final int SLOW_TIMEOUTS = 4;

  private record Managed(String service, AddressMode mode, boolean candidate) {}

  private final String node;
  private final StepContext step;
  private final int lifetimeSeconds;
  private final LocalHealth health;
  private final Predicate<ServiceIp> hasLostCard;
  private final AddressOverlap overlap = new AddressOverlap();
  private final KernelWait gate = new KernelWait();
  private final ReleaseGrace grace = new ReleaseGrace();
  private final List<AddressCompanion> companions;
  private final SortedMap<ServiceIp, Managed> managed = new TreeMap<>();

  /** The routed IPs that the plan has dropped. They stay managed until their release grace ends. */
  private final Set<ServiceIp> retired = new HashSet<>();

  private Assignment assignment = Assignment.NONE;
  private SortedMap<String, SortedSet<ServiceIp>> answers = Collections.emptySortedMap();
  private List<BgpStatus.Route> routes = List.of();
  private Effect.@Nullable SetAddresses last;
  private Set<ServiceIp> draining = Set.of();

  /** The IPs that get no new address, because their forwarding rule is missing. */
  private Set<ServiceIp> unforwarded = Set.of();

  /** Whether an input has changed since the last {@link #update}. */
  private boolean stale;

  /** Whether the last update ran without the lease, so that the lease's return needs another. */
  private boolean updatedInLapse;

  private Map<ServiceIp, CardAddress> cards = Map.of();
  private long renewNanos = Instants.NEVER;

  public HostAddresses(
      StepContext step,
      LocalHealth health,
      Predicate<ServiceIp> hasLostCard,
      List<AddressCompanion> companions) {
    this.companions = companions;
    this.hasLostCard = hasLostCard;
    this.step = step;
    node = step.node();
    this.health = health;
    long slowSeconds = Math.ceilDiv(SLOW_TIMEOUTS * step.leaseNanos() + RENEW_NANOS, SECOND_NANOS);
    lifetimeSeconds = (int) Math.max(LIFETIME_MIN_SECONDS, slowSeconds + 1);
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (it, _, _) -> plan(it));
    on.change(Event.HealthChanged.class, (_, _, _) -> stale = true);
    on.change(Event.Paused.class, (_, _, _) -> stale = true);
    on.change(Event.AddressesRefused.class, (_, _, _) -> stale = true);
    // Only a step renews an address, so a lapse that ends before the next renewal needs no request.
    // An address on a card may have to go at once, because the kernel answers for it.
    on.change(
        Event.LeaseChanged.class,
        (it, _, _) -> stale |= it.held() ? updatedInLapse : !cards.isEmpty());
    on.change(Event.LinkSeen.class, (_, _, _) -> stale |= !cards.isEmpty());
    on.report(Event.AddressesSet.class, (it, _, _) -> gate.confirmed(it.number()));
    // A claim only shortens the graces, whose deadlines then cause the removal.
    on.report(
        Event.ForeignClaim.class,
        (it, now, _) -> {
          if (it.states()) {
            grace.claimed(it.ip(), now);
            companions.forEach(each -> each.claimed(it.ip(), now));
          }
          return false;
        });
  }

  @Override
  public void begin(long nowNanos) {
    gate.expire(nowNanos);
  }

  /** Renews the addresses, and removes those whose grace is over. */
  @Override
  public boolean advance(long nowNanos, StepEffects out) {
    // A draining speaker takes no short step.
    complete(/* handingOver= */ false, nowNanos, out);
    return false;
  }

  @Override
  public boolean isSteady(long nowNanos) {
    return gate.waiting().isEmpty();
  }

  private void plan(Event.PlanChanged changed) {
    Map<ServiceIp, Managed> dropped = dropped(changed);
    managed.clear();
    managed.putAll(dropped);
    retired.clear();
    retired.addAll(dropped.keySet());
    cards = cardsOf(changed);
    grace.onCards(cards.keySet());
    companions.forEach(each -> each.plan(changed, cards.keySet()));
    stale = true;
    for (ServicePlan service : changed.plan().services()) {
      AddressMode mode = changed.addresses().getOrDefault(service.name(), AddressMode.NONE);
      if (mode != AddressMode.NONE) {
        var entry = new Managed(service.name(), mode, !service.linksOf(node).isEmpty());
        service.ips().forEach(ip -> managed.put(ip, entry));
      }
    }
    for (RoutedService service : changed.bgp().services()) {
      AddressMode mode = changed.addresses().getOrDefault(service.name(), AddressMode.NONE);
      if (mode != AddressMode.NONE) {
        var entry = new Managed(service.name(), mode, service.isEligible());
        service.ips().forEach(ip -> managed.putIfAbsent(ip, entry));
      }
    }
  }

  private Map<ServiceIp, CardAddress> cardsOf(Event.PlanChanged changed) {
    LinkPolicy policy = changed.linkPolicy();
    Map<ServiceIp, CardAddress> found = new HashMap<>();
    for (ServicePlan service : changed.plan().services()) {
      if (changed.addresses().get(service.name()) == AddressMode.LINK) {
        for (ServiceIp ip : service.ips()) {
          int length = policy.cardPrefixes().getOrDefault(ip, ip.isIpv6() ? 128 : 32);
          found.put(
              ip,
              new CardAddress(
                  length,
                  service.linksOf(node, ip, policy.ipLinks()),
                  new ServiceIp(policy.bind())));
        }
      }
    }
    return found;
  }

  /** Returns the addresses that routers may still send to, although the plan has dropped them. */
  private Map<ServiceIp, Managed> dropped(Event.PlanChanged changed) {
    Map<ServiceIp, Managed> dropped = new HashMap<>();
    Stream.concat(retired.stream(), routes.stream().map(BgpStatus.Route::ip))
        .forEach(
            ip -> {
              Managed entry = managed.get(ip);
              if (entry != null) {
                dropped.put(ip, new Managed(entry.service, AddressMode.OWNER, false));
              }
            });
    if (!dropped.isEmpty()) {
      changed.plan().services().forEach(each -> each.ips().forEach(dropped::remove));
      changed.bgp().services().forEach(each -> each.ips().forEach(dropped::remove));
    }
    return dropped;
  }

  /** Keeps the addresses of the IPs that this node serves beside their owner. */
  public void keep(Set<ServiceIp> ips) {
    stale |= !ips.equals(draining);
    draining = ips;
  }

  /**
   * Records an election, and returns the owned IPs that must wait for their addresses.
   *
   * @param awaitingRules these get no new address yet: without the forwarding rule, the kernel
   *     would reset this host's own connections to the old owner
   */
  public Set<ServiceIp> elected(Assignment next, Set<ServiceIp> awaitingRules) {
    stale |= !awaitingRules.equals(unforwarded);
    unforwarded = awaitingRules;
    if (next.election() != assignment.election()) {
      // An early claim does not wait, because the packets that go to a dead host are lost anyway.
      SortedSet<ServiceIp> owned = new TreeSet<>(managed.keySet());
      owned.removeIf(ip -> !next.owned().containsKey(ip));
      gate.retain(owned);
      owned.removeIf(ip -> assignment.served().containsKey(ip) || isAnswered(ip));
      gate.claim(owned);
      assignment = next;
      stale = true;
    }
    return gate.waiting();
  }

  /** Takes the answer tables that this step publishes. */
  public void answered(SortedMap<String, SortedSet<ServiceIp>> next) {
    answers = next;
    stale = true;
  }

  /** Takes the routes that this step proposes. */
  public void routed(List<BgpStatus.Route> next) {
    routes = next;
    stale = true;
  }

  /**
   * Ends a step: requests the addresses ahead of its frames, and delays messages behind a claim.
   */
  public void complete(boolean handingOver, long nowNanos, StepEffects out) {
    if (managed.isEmpty() && last == null && overlap.deadlineNanos() == Instants.NEVER) {
      return;
    }
    Effect.SetAddresses request =
        stale || Instants.hasCome(updateNanos(), nowNanos) ? update(nowNanos) : null;
    if (request != null) {
      out.first(List.of(request));
    }
    gate.delayMessages(out);
    out.last(overlap.due(handingOver ? Map.of() : answers, lifetime(), nowNanos));
  }

  private Effect.@Nullable SetAddresses update(long nowNanos) {
    stale = false;
    updatedInLapse = !step.hasLease();
    SortedSet<ServiceIp> served = new TreeSet<>(managed.keySet());
    served.removeIf(ip -> !assignment.served().containsKey(ip) && !isAnswered(ip));
    FeatureValues beside = updateCompanions(served, nowNanos);
    Set<ServiceIp> routed = routed();
    served.addAll(routed);
    served.addAll(draining);
    served.retainAll(managed.keySet());
    grace.update(served, managed.keySet(), nowNanos);
    overlap.owned(ownedOnCards(), nowNanos);
    managed.keySet().removeIf(ip -> !grace.covers(ip) && retired.remove(ip));
    SortedMap<ServiceIp, String> services = new TreeMap<>();
    SortedSet<ServiceIp> wanted = new TreeSet<>();
    SortedSet<ServiceIp> fading = new TreeSet<>();
    managed.forEach(
        (ip, each) -> {
          if ((served.contains(ip) && step.hasLease())
              || routed.contains(ip)
              || draining.contains(ip)
              || isWantedByHealth(each)) {
            wanted.add(ip);
          } else if (grace.covers(ip) && !blocksSuccessor(ip)) {
            fading.add(ip);
          }
          if (each.candidate || grace.covers(ip)) {
            services.put(ip, each.service);
          }
        });
    Effect.SetAddresses before = last;
    wanted.removeIf(ip -> unforwarded.contains(ip) && !isOnHost(ip));
    boolean unchanged =
        before == null
            ? services.isEmpty()
            : before.services().equals(services)
                && before.wanted().equals(wanted)
                && before.fading().equals(fading)
                && before.cards().equals(cards)
                && before.companions().equals(beside);
    Effect.SetAddresses request = null;
    if (!unchanged || Instants.hasCome(renewNanos, nowNanos)) {
      request =
          new Effect.SetAddresses(
              gate.request(wanted), services, wanted, fading, lifetime(), cards, beside);
      last = services.isEmpty() ? null : request;
      renewNanos = wanted.isEmpty() ? Instants.NEVER : nowNanos + RENEW_NANOS;
    }
    gate.startWaiting(nowNanos);
    return request;
  }

  private FeatureValues updateCompanions(Set<ServiceIp> served, long nowNanos) {
    var serving =
        new AddressCompanion.Serving(
            served, draining, assignment.owners().keySet(), step.hasLease());
    FeatureValues values = FeatureValues.NONE;
    for (AddressCompanion each : companions) {
      values = values.with(each.update(serving, nowNanos));
    }
    return values;
  }

  private boolean isOnHost(ServiceIp ip) {
    return last != null && (last.wanted().contains(ip) || last.fading().contains(ip));
  }

  private Set<ServiceIp> routed() {
    return routes.stream()
        .filter(route -> route.isAnnounced() && managed.containsKey(route.ip()))
        .map(BgpStatus.Route::ip)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the lifetime in seconds. It outlasts the peers' wait for a slow or stalled owner, plus
   * the restart grace, because the host still serves in those times.
   */
  private int lifetime() {
    int stallSeconds = (int) Math.ceilDiv(step.stallGraceNanos() + RENEW_NANOS, SECOND_NANOS) + 1;
    // A crash gives no chance to prolong the lifetime.
    int graceSeconds = (int) Math.ceilDiv(step.restartGraceNanos(), SECOND_NANOS);
    return Math.min(Math.max(lifetimeSeconds, stallSeconds) + graceSeconds, LIFETIME_MAX_SECONDS);
  }

  private Set<ServiceIp> ownedOnCards() {
    return cards.keySet().stream()
        .filter(ip -> step.hasLease() && assignment.served().containsKey(ip))
        .collect(Collectors.toSet());
  }

  /* A successor outside the view waits while the kernel answers on the other cards. */
  private boolean blocksSuccessor(ServiceIp ip) {
    return cards.containsKey(ip) && hasLostCard.test(ip);
  }

  private boolean isWantedByHealth(Managed entry) {
    return entry.mode == AddressMode.HEALTHY
        && entry.candidate
        && health.of(entry.service) == ServiceHealth.HEALTHY;
  }

  private boolean isAnswered(ServiceIp ip) {
    return answers.values().stream().anyMatch(ips -> ips.contains(ip));
  }

  private long updateNanos() {
    long next = Instants.earlier(renewNanos, grace.deadlineNanos());
    for (AddressCompanion each : companions) {
      next = Instants.earlier(next, each.deadlineNanos());
    }
    return next;
  }

  @Override
  public long deadlineNanos() {
    return Instants.earlier(
        Instants.earlier(updateNanos(), gate.deadlineNanos()), overlap.deadlineNanos());
  }
}
