package dev.starling.ipam.rules;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.ServiceKey;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The IPs that are remembered for a Service's name: it has given them up, or their claims name it.
 * Another Service gets one only on request, or if it can have no other.
 */
public final class RememberedIps {
  /** The IP with the oldest retention comes first. */
  private final SequencedMap<ServiceIp, Set<ServiceKey>> byIp = new LinkedHashMap<>();

  private final Map<ServiceKey, SortedMap<ServiceIp, Long>> byService = new HashMap<>();
  private final Map<ServiceIp, ServiceKey> firm = new HashMap<>();
  private final Consumer<ServiceIp> ended;
  private int size;

  RememberedIps(Consumer<ServiceIp> ended) {
    this.ended = ended;
  }

  /** Adds or renews a retention. {@code version} is one at which the Service had or got the IP. */
  public void add(ServiceKey key, ServiceIp ip, long version) {
    Set<ServiceKey> keys = byIp.getOrDefault(ip, new TreeSet<>());
    size += keys.add(key) ? 1 : 0;
    byIp.putLast(ip, keys);
    byService.computeIfAbsent(key, _ -> new TreeMap<>()).put(ip, version);
  }

  /** Returns whether the retention existed. */
  public boolean remove(ServiceKey key, ServiceIp ip) {
    if (!has(key, ip)) {
      return false;
    }
    size--;
    firm.remove(ip, key);
    byIp.computeIfPresent(ip, (_, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
    byService.computeIfPresent(
        key, (_, ips) -> ips.remove(ip) != null && ips.isEmpty() ? null : ips);
    ended.accept(ip);
    return true;
  }

  /** Makes a retention firm: another Service then gets the IP only on request. */
  public void makeFirm(ServiceKey key, ServiceIp ip) {
    if (has(key, ip)) {
      firm.put(ip, key);
    }
  }

  /** Returns whether the retention was firm. */
  public boolean loosen(ServiceIp ip) {
    return firm.remove(ip) != null;
  }

  /** Returns the Service with a firm retention on {@code ip}, or null. */
  @Nullable ServiceKey firmlyRetainedFor(ServiceIp ip) {
    return firm.get(ip);
  }

  /** Returns the IPs that are retained for a Service, the latest first. */
  public List<ServiceIp> of(ServiceKey key) {
    return byService.getOrDefault(key, Collections.emptySortedMap()).entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the Services for which {@code ip} is retained. */
  public List<ServiceKey> on(ServiceIp ip) {
    return List.copyOf(byIp.getOrDefault(ip, Set.of()));
  }

  public boolean has(ServiceKey key, ServiceIp ip) {
    return byIp.getOrDefault(ip, Set.of()).contains(key);
  }

  public boolean has(ServiceIp ip) {
    return byIp.containsKey(ip);
  }

  public int size() {
    return size;
  }

  /** Returns whether {@code ip} is retained, and not for this Service. */
  public boolean excludes(ServiceKey key, ServiceIp ip) {
    Set<ServiceKey> keys = byIp.get(ip);
    return keys != null && !keys.contains(key);
  }

  /** Returns the retained IPs, the one that was given up first at the front. */
  Stream<ServiceIp> ips() {
    return byIp.keySet().stream();
  }
}
