package dev.starling.speaker.kube.plan;

import dev.starling.election.Eligibility;
import dev.starling.speaker.core.Plan;
import dev.starling.speaker.core.ServicePlan;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.SortedMap;

/**
 * Makes a plan of the objects of the one before, where they are equal. Plans are compared many
 * times, by the loop too: that would otherwise go through every node for every service. And what is
 * kept anew for each change fills the heap.
 */
final class Unchanged {
  private final Map<String, ServicePlan> services = new HashMap<>();
  private final Instances<Eligibility> eligibilities = new Instances<>();
  private final Instances<SortedMap<String, String>> whys = new Instances<>();

  /** The first of all that are equal. Reads each instance once, however often it comes. */
  private static final class Instances<T> {
    private final Map<T, T> byValue = new HashMap<>();
    private final IdentityHashMap<T, T> byInstance = new IdentityHashMap<>();

    private T first(T value) {
      return byInstance.computeIfAbsent(value, _ -> byValue.computeIfAbsent(value, _ -> value));
    }
  }

  private Unchanged() {}

  /** A plan that equals {@code next}. */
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
