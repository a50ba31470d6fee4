package dev.starling.ipam.rules;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.ServiceKey;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The IPs whose claims name a Service that a restore may be about to bring back. Another Service
 * gets one only on request, or if its pool has no other.
 */
public final class Holds {
  private final SortedMap<ServiceIp, Set<ServiceKey>> byIp = new TreeMap<>();
  private final Map<ServiceKey, SortedSet<ServiceIp>> byService = new HashMap<>();
  private final Consumer<ServiceIp> ended;

  Holds(Consumer<ServiceIp> ended) {
    this.ended = ended;
  }

  /** Returns whether the hold is new. */
  public boolean add(ServiceKey key, ServiceIp ip) {
    byIp.computeIfAbsent(ip, _ -> new TreeSet<>()).add(key);
    return byService.computeIfAbsent(key, _ -> new TreeSet<>()).add(ip);
  }

  /** Ends the holds of a Service, and returns their IPs. */
  public List<ServiceIp> remove(ServiceKey key) {
    List<ServiceIp> ips = of(key);
    byService.remove(key);
    for (ServiceIp ip : ips) {
      byIp.computeIfPresent(ip, (_, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
      ended.accept(ip);
    }
    return ips;
  }

  public List<ServiceIp> of(ServiceKey key) {
    return List.copyOf(byService.getOrDefault(key, Collections.emptySortedSet()));
  }

  public boolean has(ServiceIp ip) {
    return byIp.containsKey(ip);
  }

  public int size() {
    return Math.max(byIp.size(), byService.size());
  }

  /** Returns whether {@code ip} is held, and not for this Service. */
  public boolean excludes(ServiceKey key, ServiceIp ip) {
    Set<ServiceKey> keys = byIp.get(ip);
    return keys != null && !keys.contains(key);
  }

  Stream<ServiceIp> ips() {
    return byIp.keySet().stream();
  }
}
