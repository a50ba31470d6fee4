package dev.starling.ipam;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Keeps this allocator's own operations on one claim from failing each other. */
final class IpLocks {
  private final Set<ServiceIp> locked = new HashSet<>();
  private final Map<ServiceIp, List<ServiceKey>> waiting = new HashMap<>();
  private final Consumer<ServiceKey> wake;

  IpLocks(Consumer<ServiceKey> wake) {
    this.wake = wake;
  }

  boolean tryLock(List<ServiceIp> ips) {
    if (ips.stream().anyMatch(locked::contains)) {
      return false;
    }
    locked.addAll(ips);
    return true;
  }

  /** Wakes a Service when one of these IPs is unlocked. */
  void await(ServiceKey key, List<ServiceIp> ips) {
    ips.stream()
        .filter(locked::contains)
        .forEach(ip -> waiting.computeIfAbsent(ip, _ -> new ArrayList<>()).add(key));
  }

  void unlock(List<ServiceIp> ips) {
    for (ServiceIp ip : ips) {
      locked.remove(ip);
      List<ServiceKey> keys = waiting.remove(ip);
      if (keys != null) {
        keys.forEach(wake);
      }
    }
  }
}
