package dev.starling.kube.plan;

import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.election.Eligibility;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.SortedMap;

/**
 * Makes a new plan reuse the equal instances of the previous one.
 *
 * <p>Each change in the cluster causes a whole new plan, although nearly all of it is as before.
 * The speaker compares plans often, and with fresh instances each comparison would visit every node
 * of every Service. With reused ones it succeeds by identity, and two plans take little more heap
 * than one. {@code PlannerTest.whatHasNotChangedIsTheVeryObjectOfThePlanBefore} shows that.
 */
final class Unchanged {
  private final Map<String, ServicePlan> services = new HashMap<>();
  private final Instances<Eligibility> eligibilities = new Instances<>();
  private final Instances<SortedMap<String, String>> whys = new Instances<>();

  /** Interns values. Each instance is hashed by value only once. */
  private static final class Instances<T> {
    private final Map<T, T> byValue = new HashMap<>();
    private final IdentityHashMap<T, T> byInstance = new IdentityHashMap<>();

    private T first(T value) {
      return byInstance.computeIfAbsent(value, _ -> byValue.computeIfAbsent(value, _ -> value));
    }
  }

  private Unchanged() {}

  /** Returns a plan equal to {@code next} that reuses instances of {@code before}. */
  static Plan keep(Plan before, Plan next) {
    Unchanged known = new Unchanged();
    before.services().forEach(known::remember);
    return new Plan(
        next.expected(), next.services().stream().map(known::of).toList(), next.drain());
  }

  private void remember(ServicePlan service) {
    services.put(service.name(), service);
    eligibilities.first(service.eligibility());
    whys.first(service.why());
  }

  private ServicePlan of(ServicePlan service) {
    ServicePlan shared =
        new ServicePlan(
            service.name(),
            service.ips(),
            service.key(),
            eligibilities.first(service.eligibility()),
            service.unique(),
            whys.first(service.why()));
    ServicePlan old = services.getOrDefault(service.name(), shared);
    return old.equals(shared) ? old : shared;
  }
}
