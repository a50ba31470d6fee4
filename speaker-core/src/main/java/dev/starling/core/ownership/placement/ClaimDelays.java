package dev.starling.core.ownership.placement;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.SortedSet;

/**
 * Makes a node that has just lost its peers wait before it claims IPs that it cannot serve
 * properly.
 *
 * <p>Suppose that n2 loses its address in a service's subnet, and the same fault cuts it from n1.
 * Each is alone then, and wins the IP, because neither sees the other's standing. Two claims at
 * once would start the service on both nodes. So n2 waits for half a second. By then n1 has
 * claimed, and n2's probe finds it. If n1 is really dead, n2 serves as well as it can.
 */
final class ClaimDelays {
  /** How long a lone node leaves the IPs that it cannot serve properly to its peers. */
  private static final long IMPAIRED_NANOS = 500_000_000L;

  private long impairedEndNanos = Instants.NEVER;
  private SortedSet<ServiceIp> impaired = Collections.emptySortedSet();

  /**
   * This node is alone, and cannot serve {@code ips} properly. The same fault may have cut it from
   * its peers, so they get a head start: two claims at once would promote both nodes.
   */
  void lostPeers(SortedSet<ServiceIp> ips, long nowNanos) {
    if (!ips.isEmpty()) {
      impaired = ips;
      impairedEndNanos = nowNanos + IMPAIRED_NANOS;
    }
  }

  void update(boolean alone, long nowNanos) {
    if (!alone || Instants.hasCome(impairedEndNanos, nowNanos)) {
      impairedEndNanos = Instants.NEVER;
      impaired = Collections.emptySortedSet();
    }
  }

  /** Returns the IPs that this node may keep, but not claim, at the moment. */
  SortedSet<ServiceIp> delayed() {
    return impaired;
  }

  long deadlineNanos() {
    return impairedEndNanos;
  }
}
