package dev.starling.ipam.rules;

import dev.starling.ipam.model.AssignablePools;
import dev.starling.ipam.model.Pool;
import dev.starling.ipam.model.Selector;
import dev.starling.ipam.model.Service;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Applies a pool's {@code serviceAllocation} to a Service, with the labels of the namespaces. */
public record Namespaces(Map<String, SortedMap<String, String>> labels) {

  /** A Service's event can arrive before that of its new namespace. */
  boolean lacksLabelsFor(Service service, AssignablePools pools) {
    return !labels.containsKey(service.key().namespace())
        && pools.all().stream()
            .map(Pool::scope)
            .anyMatch(scope -> scope != null && !scope.namespaceSelectors().isEmpty());
  }

  /** Returns why {@code service} may not get an address of {@code pool}, or null if it may. */
  @Nullable String exclusion(Pool pool, Service service) {
    Pool.Scope scope = pool.scope();
    if (scope == null) {
      return null;
    }
    String namespace = service.key().namespace();
    return admits(scope, namespace)
        ? labelExclusion(pool, scope, service)
        : "the serviceAllocation of pool " + pool.name() + " excludes namespace " + namespace;
  }

  /**
   * Returns why {@code service} may not keep an address of {@code pool}, or null if it may. MetalLB
   * ignores namespace selectors that match nothing, and what it assigned that way must stay.
   */
  @Nullable String exclusionOfHolder(Pool pool, Service service) {
    Pool.Scope scope = pool.scope();
    String exclusion = exclusion(pool, service);
    boolean matchesNothing =
        exclusion != null
            && scope != null
            && scope.namespaces().isEmpty()
            && labels.keySet().stream().noneMatch(namespace -> admits(scope, namespace));
    return scope != null && matchesNothing ? labelExclusion(pool, scope, service) : exclusion;
  }

  private boolean admits(Pool.Scope scope, String namespace) {
    if (scope.namespaces().isEmpty() && scope.namespaceSelectors().isEmpty()) {
      return true;
    }
    SortedMap<String, String> known = labels.get(namespace);
    return scope.namespaces().contains(namespace)
        || (known != null && anyMatches(scope.namespaceSelectors(), known));
  }

  private static @Nullable String labelExclusion(Pool pool, Pool.Scope scope, Service service) {
    List<Selector> selectors = scope.serviceSelectors();
    return selectors.isEmpty() || anyMatches(selectors, service.labels())
        ? null
        : "the serviceSelectors of pool " + pool.name() + " do not match the Service's labels";
  }

  private static boolean anyMatches(List<Selector> selectors, SortedMap<String, String> labels) {
    return selectors.stream().anyMatch(selector -> selector.matches(labels));
  }
}
