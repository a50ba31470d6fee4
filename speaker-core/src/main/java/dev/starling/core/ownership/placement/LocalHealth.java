package dev.starling.core.ownership.placement;

import dev.starling.core.Event;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The health of each service on this node, from the plans and the results of the checks. The node's
 * standing is derived from it, so without it a failing check would move no IP.
 *
 * <p>It also covers the times without a result. A starting speaker waits for its first results
 * before it becomes a candidate, or it would claim IPs for an application that is down. A running
 * service that gets a new name or a new check keeps its health until the first result, or a reload
 * would move its IPs. A host that cannot add a service's addresses counts as demoted.
 * PlacementStatusSimTest shows the first two.
 */
public final class LocalHealth {
  /**
   * The longest that a starting speaker waits for the first results of its checks. Each check has a
   * result by its timeout, so this only keeps a very long timeout from outlasting a restart grace.
   */
  static final long FIRST_RESULTS_NANOS = 20_000_000_000L;

  /**
   * A service with checks.
   *
   * @param recoveredNanos when it last became healthy; {@link Instants#NEVER} if it always was
   * @param tested whether a result has arrived
   */
  private record State(ServiceHealth health, long recoveredNanos, boolean tested, int weight) {
    State(ServiceHealth health, long recoveredNanos, boolean tested) {
      this(health, recoveredNanos, tested, ServiceHealth.FULL_WEIGHT);
    }
  }

  /** A service with or without an owner. */
  private record Service(String name, Set<ServiceIp> ips) {}

  private static final State UNCHECKED = new State(ServiceHealth.HEALTHY, Instants.NEVER, true);

  final HealthChallenges challenges = new HealthChallenges();

  private SortedMap<String, State> states = new TreeMap<>();
  private Set<String> refused = Set.of();

  /** When the host became able again to hold the addresses of a service. */
  private final Map<String, Long> acceptedNanos = new HashMap<>();

  private Event.@Nullable PlanChanged plan;
  private long revision;
  private long waitEndNanos = Instants.NEVER;

  /** Follows the plans and the results. */
  public void handle(Event event, long nowNanos) {
    challenges.handle(event, nowNanos);
    switch (event) {
      case Event.PlanChanged changed -> {
        waitEndNanos = plan == null ? nowNanos + FIRST_RESULTS_NANOS : waitEndNanos;
        plan(changed);
      }
      case Event.HealthChanged(String service, ServiceHealth health, int weight, _, _, _, _) -> {
        State last = states.get(service);
        if (last != null) {
          long recovered = last.health == health ? last.recoveredNanos : nowNanos;
          states.put(service, new State(health, recovered, true, weight));
          revision++;
        }
      }
      case Event.AddressesRefused(Set<String> services) -> {
        refused.forEach(service -> acceptedNanos.put(service, nowNanos));
        revision += refused.isEmpty() && services.isEmpty() ? 0 : 1;
        refused = services;
      }
      default -> {}
    }
    endFirstWaitIfDue(nowNanos);
  }

  /** Ends the wait for the first results when all have come, or its time is up. */
  void endFirstWaitIfDue(long nowNanos) {
    if (waitEndNanos != Instants.NEVER
        && (Instants.hasCome(waitEndNanos, nowNanos)
            || states.values().stream().allMatch(State::tested))) {
      waitEndNanos = Instants.NEVER;
      revision++;
    }
  }

  private void plan(Event.PlanChanged next) {
    Event.PlanChanged before = plan;
    SortedMap<String, State> kept = new TreeMap<>();
    next.placement()
        .services()
        .forEach(
            (name, rule) -> {
              if (rule.untested() != ServiceHealth.HEALTHY) {
                State state = states.get(name);
                // Neither a new name nor a new check may move the IPs of a running service.
                String was =
                    state == null && before != null ? formerName(before, next, name) : null;
                if (was != null) {
                  state = states.getOrDefault(was, UNCHECKED);
                }
                kept.put(
                    name,
                    state == null ? new State(rule.untested(), Instants.NEVER, false) : state);
              }
            });
    acceptedNanos.keySet().removeIf(name -> !hasService(next, name));
    states = kept;
    plan = next;
    revision++;
  }

  private static @Nullable String formerName(
      Event.PlanChanged before, Event.PlanChanged next, String name) {
    if (hasService(before, name)) {
      return name;
    }
    List<ServiceIp> ips =
        services(next)
            .filter(each -> each.name.equals(name))
            .flatMap(each -> each.ips.stream())
            .toList();
    return services(before)
        .filter(each -> !Collections.disjoint(each.ips, ips))
        .map(Service::name)
        .findFirst()
        .orElse(null);
  }

  private static boolean hasService(Event.PlanChanged plan, String name) {
    return services(plan).anyMatch(service -> service.name.equals(name));
  }

  private static Stream<Service> services(Event.PlanChanged plan) {
    return Stream.concat(
        plan.plan().services().stream().map(each -> new Service(each.name(), each.ips())),
        plan.bgp().services().stream().map(each -> new Service(each.name(), each.ips())));
  }

  /** Returns the health of a service; one without checks is healthy. */
  public ServiceHealth of(String service) {
    return states.getOrDefault(service, UNCHECKED).health.worst(ofAddresses(service));
  }

  /** Returns the weight of a service's failing checks: 0 if it is healthy. */
  public int weight(String service) {
    if (of(service) == ServiceHealth.HEALTHY) {
      return 0;
    }
    return refused.contains(service)
        ? ServiceHealth.FULL_WEIGHT
        : states.getOrDefault(service, UNCHECKED).weight;
  }

  /** Whether a service fails by more than minor checks, which are those with a weight. */
  public boolean isDown(String service) {
    return of(service) == ServiceHealth.EXCLUDED || weight(service) >= ServiceHealth.FULL_WEIGHT;
  }

  /** Whether the checks of a service have a result; true without checks. */
  public boolean isTested(String service) {
    return states.getOrDefault(service, UNCHECKED).tested;
  }

  /** Like {@link #isDown}, but only for the checks, which tell whether the application runs. */
  public boolean failsChecks(String service) {
    State state = states.getOrDefault(service, UNCHECKED);
    return state.health == ServiceHealth.EXCLUDED
        || (state.health == ServiceHealth.DEMOTED && state.weight >= ServiceHealth.FULL_WEIGHT);
  }

  /** A node that cannot hold the addresses would drop the packets, so it is the last resort. */
  ServiceHealth ofAddresses(String service) {
    return refused.contains(service) ? ServiceHealth.DEMOTED : ServiceHealth.HEALTHY;
  }

  /** Returns a counter that grows whenever the health of a service may have changed. */
  public long revision() {
    return revision + challenges.revision();
  }

  long recoveredNanos(String service) {
    long checked = states.getOrDefault(service, UNCHECKED).recoveredNanos;
    long accepted = acceptedNanos.getOrDefault(service, checked);
    return checked == Instants.NEVER ? accepted : Instants.later(checked, accepted);
  }

  /**
   * Returns the health for the peers. A speaker that waits for its first results is no candidate,
   * and passes for healthy, so that a group that is forming keeps its IPs free for it.
   */
  ServiceHealth declared(String service) {
    State state = states.getOrDefault(service, UNCHECKED);
    return state.tested || waitEndNanos == Instants.NEVER ? of(service) : ofAddresses(service);
  }

  /**
   * Takes the entry that follows from a service's latest result, and returns those to declare. No
   * peer can disprove that this host refuses an address, so that needs no challenge.
   */
  Stream<Standing.Entry> confirmed(String service, Standing.Entry latest) {
    List<Standing.Entry> entries = challenges.declare(service, latest);
    return refused.contains(service) ? Stream.of(latest) : entries.stream();
  }

  /** Returns when the wait for the first results ends, or {@link Instants#NEVER} after it. */
  long deadlineNanos() {
    return waitEndNanos;
  }
}
