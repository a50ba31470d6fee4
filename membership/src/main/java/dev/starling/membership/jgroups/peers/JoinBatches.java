package dev.starling.membership.jgroups.peers;

import java.util.HashSet;
import java.util.Set;

/**
 * Decides how long a starved coordinator lets a new node wait, so that many share one view. Each
 * view costs messages between all members, and the members must have handled them before the next.
 *
 * <p>The idea is Rapid's batching of joins.
 */
public final class JoinBatches {
  /** The time that a view needs for each pair of members, if the cores are overbooked. */
  private static final long PAIR_MILLIS = 10;

  /** Half of the time for which a joiner waits. */
  private static final long GAP_MILLIS_MAX = 15_000;

  private final Set<Long> known = new HashSet<>();
  private int members;
  private long admittedNanos;

  /** Returns the time between two views with new nodes, in a view of so many members. */
  public static long gapMillis(int members) {
    return members <= Slowdown.SMALL_CLUSTER
        ? 0
        : Math.min(PAIR_MILLIS * members * members, GAP_MILLIS_MAX);
  }

  /** Records the nodes of a new view. */
  public synchronized void viewInstalled(Set<Long> nodes, long nowNanos) {
    if (known.size() > 2 * ExpectedHosts.PEERS_MAX) {
      known.clear();
    }
    members = nodes.size();
    if (known.addAll(nodes)) {
      admittedNanos = nowNanos;
    }
  }

  /** Returns the wait of {@code node}. A former member has none, because its grace is running. */
  public synchronized long waitMillis(long node, long nowNanos) {
    return members == 0 || known.contains(node)
        ? 0
        : Math.max(0, gapMillis(members) - (nowNanos - admittedNanos) / 1_000_000);
  }
}
