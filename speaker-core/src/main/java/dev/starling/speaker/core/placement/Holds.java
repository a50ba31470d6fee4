package dev.starling.speaker.core.placement;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.time.Instants;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The IPs with a failback time that this node declares as its own. A hold outlasts the ownership
 * until another member holds the IP, for a short time: after a merge the owner settles again, and
 * must not lose the IP by that to the node that returns.
 */
final class Holds {
  static final long GRACE_NANOS = 3_000_000_000L;

  /** By IP: when the hold ends, or {@link Instants#NEVER} while this node is the owner. */
  private final Map<ServiceIp, Long> endNanos = new HashMap<>();

  private long deadlineNanos = Instants.NEVER;
  private long barredNanos = Instants.NEVER;

  /** Ends all holds, and takes no new one before {@code untilNanos}. */
  void forfeit(long untilNanos) {
    endNanos.clear();
    barredNanos = untilNanos;
  }

  /**
   * Follows the election, and returns the held IPs.
   *
   * @param leaders for each IP with a failback time, the IP whose owner holds it
   * @param owned tests whether this node owns an IP
   * @param heldByPeer tests whether a settled peer holds an IP
   */
  SortedSet<ServiceIp> update(
      Map<ServiceIp, ServiceIp> leaders,
      Predicate<ServiceIp> owned,
      Predicate<ServiceIp> heldByPeer,
      long nowNanos) {
    endNanos.keySet().retainAll(leaders.keySet());
    barredNanos = Instants.hasCome(barredNanos, nowNanos) ? Instants.NEVER : barredNanos;
    deadlineNanos = barredNanos;
    if (barredNanos != Instants.NEVER) {
      return new TreeSet<>();
    }
    leaders.forEach(
        (ip, leader) -> {
          Long end = endNanos.get(ip);
          if (owned.test(leader)) {
            endNanos.put(ip, Instants.NEVER);
          } else if (end != null && (Instants.hasCome(end, nowNanos) || heldByPeer.test(leader))) {
            endNanos.remove(ip);
          } else if (end != null) {
            long ends = Instants.earlier(end, nowNanos + GRACE_NANOS);
            endNanos.put(ip, ends);
            deadlineNanos = Instants.earlier(deadlineNanos, ends);
          }
        });
    return new TreeSet<>(endNanos.keySet());
  }

  long deadlineNanos() {
    return deadlineNanos;
  }
}
