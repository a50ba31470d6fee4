package dev.starling.core.ownership;

import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The owners that one election changes: the IPs that have gained an owner, and those that have lost
 * theirs.
 *
 * <p>A failover among 20,000 IPs must not wait for a lookup of each. So this class walks once
 * through the sorted old owners, beside the sorted rankings. If nothing has changed, it returns the
 * old map itself. Other parts compare that map by identity in each step, and would otherwise repeat
 * their work for every IP.
 */
final class OwnerChanges {
  final Map<ServiceIp, String> gained = new HashMap<>();
  final List<ServiceIp> lost = new ArrayList<>();
  private final SortedMap<ServiceIp, String> before;
  private final Iterator<Map.Entry<ServiceIp, String>> rest;
  private Map.@Nullable Entry<ServiceIp, String> next;

  OwnerChanges(SortedMap<ServiceIp, String> before) {
    this.before = before;
    rest = before.entrySet().iterator();
    next = rest.hasNext() ? rest.next() : null;
  }

  /**
   * Returns the IP's current owner, or null. Call it in ascending order of the IPs: one that is
   * skipped counts as removed from the plan.
   */
  @Nullable String advanceTo(ServiceIp ip) {
    while (next != null && next.getKey().compareTo(ip) <= 0) {
      Map.Entry<ServiceIp, String> passed = next;
      next = rest.hasNext() ? rest.next() : null;
      if (passed.getKey().equals(ip)) {
        return passed.getValue();
      }
      lost.add(passed.getKey());
    }
    return null;
  }

  void set(ServiceIp ip, @Nullable String from, @Nullable String to) {
    if (to != null && !to.equals(from)) {
      gained.put(ip, to);
    } else if (to == null && from != null) {
      lost.add(ip);
    }
  }

  /** Returns the owners after the election: the same map if none has changed. */
  SortedMap<ServiceIp, String> apply() {
    if (next != null) {
      lost.addAll(before.tailMap(next.getKey()).keySet());
    }
    if (gained.isEmpty() && lost.isEmpty()) {
      return before;
    }
    SortedMap<ServiceIp, String> after = new TreeMap<>(before);
    lost.forEach(ip -> after.remove(ip));
    after.putAll(gained);
    return after;
  }
}
