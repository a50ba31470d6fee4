package dev.starling.core.ownership;

import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The IPs that the peers leave free for this node while the group forms. A peer that settles
 * earlier wins them but never claims them, so this node's claim is not reported as a move.
 */
final class FirstClaims {
  private final Set<ServiceIp> free = new HashSet<>();

  /** Replaces the IPs that are left free. Called during the {@link BootstrapBarrier}. */
  void reserve(Set<ServiceIp> ips) {
    free.clear();
    free.addAll(ips);
  }

  /** Forgets all IPs, because the peers have stopped waiting and serve them themselves. */
  void missed() {
    free.clear();
  }

  /** Forgets the IPs that now have an owner. Call it only when this node is a candidate. */
  void elected(Map<ServiceIp, String> owners) {
    free.removeIf(owners::containsKey);
  }

  boolean has(ServiceIp ip) {
    return free.contains(ip);
  }
}
