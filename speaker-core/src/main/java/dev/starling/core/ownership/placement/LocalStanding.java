package dev.starling.core.ownership.placement;

import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives this node's {@link Standing} from its settings, its health and how long it has been fit.
 * The peers know nothing else of these, so without it {@code prefer}, {@code failback} and the
 * checks would have no effect.
 *
 * <p>Two of its rules prevent needless moves. When n1 returns or recovers, its failback time starts
 * again, and it declares itself as not yet <i>stable</i>. It then ranks behind n2, which holds the
 * IP. And when the owner n1 fails its checks, it declares itself slightly better than a node that
 * fails them too: it is the <i>incumbent</i>. Otherwise the IP would move between two nodes of
 * which neither serves. PlacementSimTest and PlacementStatusSimTest show both.
 */
final class LocalStanding {

  private final String node;
  private final LocalHealth health;
  private final LocalRank rank;
  final Holds holds = new Holds();
  final HashKeys keys = new HashKeys();
  private PlacementRules rules = PlacementRules.NONE;
  private @Nullable Plan plan;
  private Damped damped = Damped.NONE;

  /** The services that the operator has moved to this node. */
  private List<ServicePlan> movedHere = List.of();

  private List<ServicePlan> ownServices = List.of();
  private SortedSet<Duration> sharedTimes = new TreeSet<>();
  private Map<ServiceIp, ServiceIp> leaders = new HashMap<>();
  private Map<ServiceIp, Bid.Demoted> demoted = Map.of();

  /** For each service whose checks fail in full, until when this node ranks as its owner. */
  private Map<String, Long> incumbentUntil = Map.of();

  private Description last = Description.UNKNOWN;
  private long fitNanos = Instants.NEVER;
  private long stableNanos = Instants.NEVER;
  private long pausedNanos = Instants.NEVER;
  private int digest;
  private boolean cutShort;
  private long recoveries;
  private boolean fromFile;
  private SeverityCodec codec = SeverityCodec.HOSTS;

  LocalStanding(String node, LocalRank rank) {
    this.node = node;
    this.rank = rank;
    health = rank.health();
  }

  void plan(Event.PlanChanged changed) {
    fromFile = changed.fromFile();
    codec = SeverityCodec.of(changed);
    rules = changed.placement();
    keys.plan(changed);
    digest = RulesComparison.digest(changed);
    ownServices = new ArrayList<>();
    Set<String> probed = fromFile ? changed.probedServices() : Set.of();
    sharedTimes = new TreeSet<>();
    plan = changed.plan();
    leaders = leadersOfHeldIps(damped);
    for (ServicePlan service : changed.plan().services()) {
      ServiceRule rule = ruleOf(service);
      if (changed.fromFile()
          && (!rule.equals(ServiceRule.NONE)
              || changed.addresses().containsKey(service.name())
              || probed.contains(service.name()))) {
        ownServices.add(service);
      }
      Duration failback = rules.failback(service.name());
      if (failback.isZero()) {
        continue;
      }
      if (!changed.fromFile()
          && rule.preference().failback() != null
          && !failback.equals(Preference.NEVER)) {
        sharedTimes.add(failback);
      }
    }
  }

  /** Returns the leader of each IP that has a failback time, or is covered by {@code waiting}. */
  private Map<ServiceIp, ServiceIp> leadersOfHeldIps(Damped waiting) {
    Map<ServiceIp, ServiceIp> byIp = new HashMap<>();
    if (plan == null) {
      return byIp;
    }
    for (ServicePlan service : plan.services()) {
      if (waiting.covers(service.name()) || !rules.failback(service.name()).isZero()) {
        ServiceIp leader = ruleOf(service).leader();
        service.ips().forEach(ip -> byIp.put(ip, leader == null ? service.keyOf(ip) : leader));
      }
    }
    // The key of a shared IP may be missing from the plan; the lowest IP of its group then leads.
    plan.ipsByKey()
        .forEach(
            (key, ips) -> {
              if (!ips.contains(key)) {
                ips.forEach(ip -> byIp.replace(ip, ips.getFirst()));
              }
            });
    return byIp;
  }

  /** Sets the delays of {@code failbackDamping}, and returns whether that is a change. */
  boolean damp(Damped next) {
    if (next.equals(damped)) {
      return false;
    }
    if (next.failures() > damped.failures()) {
      // A hold that has outlasted this failure would return its IP without the delay.
      holds.retain(leadersOfHeldIps(Damped.NONE).keySet());
    }
    damped = next;
    leaders = leadersOfHeldIps(next);
    return true;
  }

  /** Sets the services that were moved to this node, and returns whether that is a change. */
  boolean takeMoved(List<ServicePlan> services) {
    boolean changed = !services.equals(movedHere);
    movedHere = services;
    return changed;
  }

  private ServiceRule ruleOf(ServicePlan service) {
    return rules.services().getOrDefault(service.name(), ServiceRule.NONE);
  }

  /**
   * Restarts the failback time whenever the node returns, is uncordoned, passes its probes again,
   * or regains a link or a subnet.
   *
   * @return whether that is a change
   */
  boolean describe(Description now, boolean mayClaim, long nowNanos) {
    long before = fitNanos;
    if (!now.settled() || now.draining() || now.usableLinks().isEmpty() || !mayClaim) {
      fitNanos = Instants.NEVER;
    } else if (fitNanos == Instants.NEVER
        || recoveries != rank.recoveries()
        || !last.usableLinks().containsAll(now.usableLinks())
        || !now.lastResortFor().containsAll(last.lastResortFor())) {
      fitNanos = nowNanos;
    }
    last = now;
    recoveries = rank.recoveries();
    return fitNanos != before;
  }

  /** Stops or resumes the failback times, and returns whether that is a change. */
  boolean pause(boolean paused, long nowNanos) {
    long before = pausedNanos;
    pausedNanos = paused ? Instants.earlier(before, nowNanos) : Instants.NEVER;
    return pausedNanos != before;
  }

  boolean isPaused() {
    return pausedNanos != Instants.NEVER;
  }

  Standing derive(Holds.Election election, int bytesMax, long nowNanos) {
    stableNanos = Instants.NEVER;
    List<Standing.Entry> entries = demotedEntries(election.owned(), nowNanos);
    followIncumbents(election, nowNanos);
    Stream.concat(ownServices.stream(), movedHere.stream().filter(it -> !ownServices.contains(it)))
        .filter(this::needsEntry)
        .flatMap(
            each ->
                health
                    .confirmed(each.name(), entry(each, election, nowNanos))
                    .map(
                        it ->
                            new Standing.Entry(
                                it.bid().withProbe(probeOf(each)), it.together(), it.ips())))
        .forEach(entries::add);
    var byService =
        new Holds.Election(
            keys.anyOfService(election.owned()),
            keys.anyOfService(election.moved()),
            keys.anyOfService(election.inherited()));
    SortedSet<ServiceIp> held = holds.update(leaders, byService, nowNanos);
    Bid fallback = bid(ServiceHealth.HEALTHY, rules.defaults(), damped.all(), fitNanos, nowNanos);
    Standing standing =
        Standing.of(codec, fallback, stableMillis(nowNanos), digest, entries, held, bytesMax);
    int ips = entries.stream().mapToInt(entry -> entry.ips().size()).sum();
    cutShort = standing.entries().size() < ips || standing.held().size() < held.size();
    return standing;
  }

  /**
   * A node whose checks fail ranks after an owner whose checks fail too, because that move would
   * serve no client. As in {@link #demotedEntries}, a gain makes no incumbent.
   */
  private void followIncumbents(Holds.Election election, long nowNanos) {
    Map<String, Long> next = new HashMap<>();
    for (ServicePlan service : ownServices) {
      String name = service.name();
      if (health.declared(name) == ServiceHealth.DEMOTED
          && health.weight(name) == ServiceHealth.FULL_WEIGHT) {
        boolean owns = service.ips().stream().anyMatch(election.owned());
        long end = incumbentUntil.getOrDefault(name, owns ? Instants.NEVER : nowNanos);
        if (service.ips().stream().anyMatch(election.inherited())
            || (owns && !Instants.hasCome(end, nowNanos))) {
          end = Instants.NEVER;
        } else if (service.ips().stream().allMatch(election.moved())) {
          // Until the successor has claimed, an end would let a third node win in its view.
          end = Instants.earlier(end, nowNanos + Holds.GRACE_NANOS);
        }
        next.put(name, end);
        if (!Instants.hasCome(end, nowNanos)) {
          stableNanos = Instants.earlier(stableNanos, end);
        }
      }
    }
    incumbentUntil = next;
  }

  /** Returns one entry for all IPs with the same bid, so that a cordon takes few bytes. */
  private List<Standing.Entry> demotedEntries(Predicate<ServiceIp> owned, long nowNanos) {
    Map<Bid, SortedSet<ServiceIp>> byBid = new LinkedHashMap<>();
    Map<ServiceIp, Bid.Demoted> next = new HashMap<>();
    if (plan != null && !fromFile && !rank.followsChecksAlone()) {
      for (ServicePlan service : plan.services()) {
        ClusterDemotion demotion =
            service.ips().isEmpty() ? null : rank.demotion(service.ips().first());
        if (probeOf(service) != null) {
          byBid
              .computeIfAbsent(Bid.NEUTRAL.withProbe(probeOf(service)), _ -> new TreeSet<>())
              .addAll(service.ips());
        } else if (demotion != null) {
          Preference preference = ruleOf(service).inEffect(rules.defaults());
          Bid bid = bid(ServiceHealth.DEMOTED, preference, damped.all(), fitNanos, nowNanos);
          ServiceIp key = service.ips().first();
          Bid.Demoted before = demoted.get(key);
          // Only an owner that is demoted becomes the incumbent. A gain must not, or two nodes
          // that both believe they have won would outbid each other for ever.
          boolean incumbent =
              service.ips().stream().anyMatch(owned)
                  && (before == null || before.reason() != demotion || before.incumbent());
          var now = new Bid.Demoted(demotion, incumbent);
          next.put(key, now);
          byBid.computeIfAbsent(bid.with(now), _ -> new TreeSet<>()).addAll(service.ips());
        }
      }
    }
    demoted = next;
    List<Standing.Entry> entries = new ArrayList<>();
    byBid.forEach((bid, ips) -> entries.add(new Standing.Entry(bid, false, List.copyOf(ips))));
    return entries;
  }

  private @Nullable Unfitness probeOf(ServicePlan service) {
    return service.ips().isEmpty() ? null : rank.probeOf(service.ips().first());
  }

  private boolean needsEntry(ServicePlan service) {
    return probeOf(service) != null
        || movedHere.contains(service)
        || !ruleOf(service).equals(ServiceRule.NONE)
        || damped.services().contains(service.name())
        || health.ofAddresses(service.name()) != ServiceHealth.HEALTHY;
  }

  private Standing.Entry entry(ServicePlan service, Holds.Election election, long nowNanos) {
    ServiceRule rule = ruleOf(service);
    ServiceHealth state = health.declared(service.name());
    long recovered = health.recoveredNanos(service.name());
    long since = fitNanos;
    if (state != ServiceHealth.HEALTHY) {
      since = Instants.NEVER;
    } else if (since != Instants.NEVER && recovered != Instants.NEVER && recovered - since > 0) {
      since = recovered;
    }
    Preference preference = rule.inEffect(rules.defaults());
    boolean recoversInPause =
        state == ServiceHealth.HEALTHY
            && recovered != Instants.NEVER
            && Instants.hasCome(pausedNanos, recovered)
            && service.ips().stream().noneMatch(election.owned().or(election.inherited()));
    long incumbencyEnd = incumbentUntil.getOrDefault(service.name(), Instants.NEVER);
    boolean waits =
        recoversInPause
            || Instants.hasCome(incumbencyEnd, nowNanos)
            || damped.covers(service.name());
    Bid bid = bid(state, preference, waits, since, nowNanos);
    bid = bid.withWeight(health.weight(service.name()));
    if (state == ServiceHealth.HEALTHY && movedHere.contains(service)) {
      bid = Bid.BEST;
    }
    ServiceIp leader = rule.leader();
    List<ServiceIp> ips = new ArrayList<>(service.ips());
    if (leader != null) {
      ips.remove(keys.of(leader));
      ips.addFirst(keys.of(leader));
    }
    return new Standing.Entry(bid, leader != null, ips);
  }

  private Bid bid(
      ServiceHealth state, Preference preference, boolean waits, long sinceNanos, long nowNanos) {
    Duration failback = Objects.requireNonNullElse(preference.failback(), Duration.ZERO);
    boolean stable = !waits && (failback.isZero() || await(failback, sinceNanos, nowNanos));
    return new Bid(state, stable, Bid.position(node, preference.nodes()));
  }

  private long stableMillis(long nowNanos) {
    if (damped.all()) {
      return Standing.DAMPED;
    }
    long passed = 0;
    for (Duration time : sharedTimes) {
      if (!await(time, fitNanos, nowNanos)) {
        return passed;
      }
      passed = time.toMillis();
    }
    return Standing.LONG_AGO;
  }

  /** Returns whether the time has passed, and else makes its end a deadline. */
  private boolean await(Duration time, long sinceNanos, long nowNanos) {
    if (sinceNanos == Instants.NEVER || time.equals(Preference.NEVER)) {
      return false;
    }
    long end = sinceNanos + time.toNanos();
    if (isPaused()) {
      return Instants.hasCome(end, pausedNanos);
    }
    boolean passed = Instants.hasCome(end, nowNanos);
    stableNanos = passed ? stableNanos : Instants.earlier(stableNanos, end);
    return passed;
  }

  /** Returns the IPs of the file's placed services that have one in a lost subnet. */
  SortedSet<ServiceIp> impaired() {
    SortedSet<ServiceIp> ips = new TreeSet<>();
    for (ServicePlan service : ownServices) {
      if (last.lastResortFor().stream()
          .anyMatch(subnet -> service.ips().stream().anyMatch(subnet::contains))) {
        ips.addAll(service.ips());
      }
    }
    return ips;
  }

  boolean hasFailback() {
    return !leaders.isEmpty();
  }

  /** Whether the last standing was too large for one message. */
  boolean isCutShort() {
    return cutShort;
  }

  /** Returns when the standing changes by time alone. */
  long deadlineNanos() {
    return Instants.earlier(stableNanos, holds.deadlineNanos());
  }
}
