package dev.starling.core.connections.balance;

import dev.starling.core.connections.balance.buckets.BucketTable;
import dev.starling.core.connections.balance.buckets.BucketTable.Target;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Remembers when the bucket table of each IP and port last changed, and so for how long sessions
 * must be searched for.
 *
 * <p>Suppose that a bucket moves from n2 to n3. A UDP flow or a sticky client in it should stay
 * with n2, but n3 cannot tell it from a new one. So n3 first sends each unknown one round the
 * serving nodes: the <i>search</i> is open. Without it the session would move, and lose its state.
 * After the idle time, each session that is still active has been searched for, so new ones can do
 * without that detour. See {@code
 * BalanceSimTest.aChangeOfTheSharesSweepsConntrackAndOpensASearchOfAllNodesForTheIdleTime}.
 */
final class ShareChanges {
  private record Use(Target target, BucketTable table) {}

  private Map<Use, Long> sinceNanos = Map.of();

  /** Takes the present tables, and returns the IPs of those that have been replaced or removed. */
  Set<ServiceIp> follow(Map<BucketTable, Set<Target>> tables, long nowNanos) {
    Map<Use, Long> before = sinceNanos;
    sinceNanos = new HashMap<>();
    tables.forEach(
        (table, targets) -> {
          for (Target target : targets) {
            var use = new Use(target, table);
            sinceNanos.put(use, before.getOrDefault(use, nowNanos));
          }
        });
    return before.keySet().stream()
        .filter(use -> !sinceNanos.containsKey(use))
        .map(use -> use.target.ip())
        .collect(Collectors.toSet());
  }

  /**
   * Returns the tables, with an open search for each target that has changed within the idle time.
   */
  Map<BucketTable, Set<Target>> withSearches(long nowNanos) {
    Map<BucketTable, Set<Target>> tables = new HashMap<>();
    sinceNanos.forEach(
        (use, since) -> {
          boolean recent = nowNanos - since <= BucketTable.idleTime(use.table.byClient()).toNanos();
          tables
              .computeIfAbsent(recent ? use.table.opened() : use.table, _ -> new HashSet<>())
              .add(use.target);
        });
    return tables;
  }
}
