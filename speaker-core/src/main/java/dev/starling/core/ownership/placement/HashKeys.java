package dev.starling.core.ownership.placement;

import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the IP that stands for each {@code together} service in the hash.
 *
 * <p>All IPs of such a service need one owner, so only one of them is hashed: the first of the
 * file. Suppose that an operator removes that IP, or puts another first. A new key would give a new
 * order of the nodes, and the whole service would move for no reason. So the old key stays. It also
 * outlasts a restart, and a starting speaker adopts the key of its peers, so that all rank alike.
 */
final class HashKeys {
  /** By IP. A service of one IP is listed too, because it may get a second. */
  private Map<ServiceIp, ServiceIp> keys = Map.of();

  /** The IPs of each service with {@code together}, by the first of the file. */
  private SortedMap<ServiceIp, Set<ServiceIp>> groups = new TreeMap<>();

  private Set<ServiceIp> planned = Set.of();
  private Set<ServiceIp> restored = Set.of();

  /** Takes the keys of the previous speaker, before the first plan. */
  void restore(Map<ServiceIp, ServiceIp> saved) {
    keys = saved;
    restored = saved.keySet();
  }

  void plan(Event.PlanChanged changed) {
    Map<ServiceIp, ServiceIp> before = keys;
    keys = new HashMap<>();
    groups = new TreeMap<>();
    planned = new HashSet<>();
    if (!changed.fromFile()) {
      return;
    }
    for (ServicePlan service : changed.plan().services()) {
      planned.addAll(service.ips());
      ServiceIp first =
          changed.placement().services().getOrDefault(service.name(), ServiceRule.NONE).leader();
      if (first != null) {
        groups.put(first, service.ips());
        service.ips().forEach(ip -> keys.put(ip, first));
      } else if (service.ips().size() == 1) {
        keys.put(service.ips().getFirst(), service.ips().getFirst());
      }
    }
    adopt(groups.values(), before::get);
  }

  /** A restored key stays, because the peer may have started without its own. */
  void adoptFromPeer(Function<ServiceIp, @Nullable ServiceIp> peer) {
    adopt(
        groups.values().stream().filter(ips -> Collections.disjoint(ips, restored)).toList(), peer);
  }

  /**
   * Takes the key that {@code source} has for any IP of a service, unless another service uses it.
   */
  private void adopt(
      Collection<Set<ServiceIp>> services, Function<ServiceIp, @Nullable ServiceIp> source) {
    for (Set<ServiceIp> ips : services) {
      for (ServiceIp ip : ips) {
        ServiceIp key = source.apply(ip);
        if (key != null
            && (ips.contains(key) || !(planned.contains(key) || keys.containsValue(key)))) {
          ips.forEach(each -> keys.put(each, key));
          break;
        }
      }
    }
  }

  ServiceIp of(ServiceIp first) {
    return keys.getOrDefault(first, first);
  }

  /** Extends a test of a service's first IP to all of its IPs. */
  Predicate<ServiceIp> anyOfService(Predicate<ServiceIp> test) {
    return groups.isEmpty()
        ? test
        : first -> test.test(first) || groups.getOrDefault(first, Set.of()).stream().anyMatch(test);
  }

  Map<ServiceIp, ServiceIp> all() {
    return Map.copyOf(keys);
  }
}
