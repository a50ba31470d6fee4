package dev.starling.chaos.kube.differential;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All objects that a history has written.
 *
 * @param greenTeam the label of the only namespace whose label changes. Each team keeps another
 *     namespace, so every namespace selector matches one
 */
record World(
    SortedMap<String, ServiceDraft> services,
    SortedMap<String, PoolDraft> pools,
    String greenTeam) {
  static final List<String> NAMESPACES = List.of("red", "green", "blue");
  static final List<String> TEAMS = List.of("a", "b");
  static final World EMPTY = new World(new TreeMap<>(), new TreeMap<>(), "a");

  World with(ServiceDraft service) {
    var changed = new TreeMap<>(services);
    changed.put(service.name(), service);
    return new World(changed, pools, greenTeam);
  }

  World with(PoolDraft pool) {
    var changed = new TreeMap<>(pools);
    changed.put(pool.name(), pool);
    return new World(services, changed, greenTeam);
  }

  World without(ServiceDraft service) {
    var changed = new TreeMap<>(services);
    changed.remove(service.name());
    return new World(changed, pools, greenTeam);
  }

  World without(PoolDraft pool) {
    var changed = new TreeMap<>(pools);
    changed.remove(pool.name());
    return new World(services, changed, greenTeam);
  }

  /** Describes how {@code next} differs. */
  String describeStepTo(World next) {
    List<String> parts = new ArrayList<>();
    describe(services, next.services, parts);
    describe(pools, next.pools, parts);
    if (!greenTeam.equals(next.greenTeam)) {
      parts.add("label namespace green team=" + next.greenTeam);
    }
    return String.join("; ", parts);
  }

  private static void describe(Map<String, ?> before, Map<String, ?> after, List<String> parts) {
    before.keySet().stream()
        .filter(name -> !after.containsKey(name))
        .forEach(name -> parts.add("delete " + name));
    after.forEach(
        (name, draft) -> {
          if (!draft.equals(before.get(name))) {
            parts.add((before.containsKey(name) ? "edit " : "create ") + draft);
          }
        });
  }

  String teamOf(String namespace) {
    return namespace.equals("green") ? greenTeam : namespace.equals("red") ? "a" : "b";
  }

  boolean admits(PoolDraft pool, ServiceDraft service) {
    PoolDraft.Scope scope = pool.scope();
    return scope == null || scope.admits(service, teamOf(service.namespace()));
  }

  /** Returns the pool that contains all of {@code ips}; null if there is none, or no IP. */
  @Nullable PoolDraft poolOf(List<String> ips) {
    return pools.values().stream()
        .filter(pool -> !ips.isEmpty() && ips.stream().allMatch(pool::contains))
        .findFirst()
        .orElse(null);
  }

  /** Returns each object by its path, in an order in which they can be created. */
  Map<String, Map<String, Object>> objects(String managedClass) {
    Map<String, Map<String, Object>> objects = new LinkedHashMap<>();
    for (String name : NAMESPACES) {
      var metadata = Map.of("name", name, "labels", Map.of("team", teamOf(name)));
      objects.put("/api/v1/namespaces/" + name, Map.of("metadata", metadata));
    }
    pools.values().forEach(pool -> objects.put(pool.path(), pool.json()));
    services.values().forEach(service -> objects.put(service.path(), service.json(managedClass)));
    return objects;
  }
}
