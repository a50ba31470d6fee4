package dev.starling.core.ownership;

import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The IPs that the peers leave free for this node while the group forms.
 *
 * <p>Suppose that n1 and n2 start together, and n1 settles first. By n2's election, n1 owns all IPs
 * for a moment. In fact n1 leaves n2's share free ({@link BootstrapBarrier}). When n2 settles and
 * claims those IPs, nothing has moved. Without this set, n2 would log and count a move from n1 at
 * each cold start. It changes no decision.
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
