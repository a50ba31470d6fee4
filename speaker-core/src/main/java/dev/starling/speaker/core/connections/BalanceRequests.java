package dev.starling.speaker.core.connections;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Effect;
import dev.starling.speaker.core.balance.BalanceStatus.LeftOut;
import dev.starling.speaker.core.balance.BucketTable;
import dev.starling.speaker.core.balance.BucketTable.Target;
import dev.starling.speaker.core.step.StepEffects;
import dev.starling.speaker.core.time.Instants;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sends the bucket tables to the kernel, and renews them. No claim waits for them: without a table
 * the ring still finds every TCP connection.
 */
final class BalanceRequests {
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long RENEW_NANOS = 10 * SECOND_NANOS;

  /** The longest that a new speaker leaves its predecessor's tables in force. */
  private static final long INHERIT_NANOS = 10 * SECOND_NANOS;

  private Map<BucketTable, Set<Target>> tables = Map.of();
  private Map<BucketTable, Set<Target>> sent = Map.of();
  private int ttlMax;
  private long renewNanos = Instants.NEVER;
  private long inheritNanos = Instants.NEVER;
  private boolean begun;

  /**
   * Replaces the tables. The first ones wait until they are complete, or else a restart would move
   * the flows of all nodes that this speaker has not probed yet.
   *
   * @param awaitsPeers whether a speaker is restarting or settling
   * @param urgent whether there are no earlier tables, or a node has stopped taking flows since
   */
  void set(Division next, int ringTtlMax, boolean awaitsPeers, boolean urgent, long nowNanos) {
    if (!begun) {
      inheritNanos = Instants.earlier(inheritNanos, nowNanos + INHERIT_NANOS);
      if (!urgent && (awaitsPeers || isIncomplete(next)) && inheritNanos - nowNanos > 0) {
        return;
      }
    }
    if (!begun || ttlMax != ringTtlMax || !tables.equals(next.tables)) {
      tables = next.tables;
      ttlMax = ringTtlMax;
      renewNanos = nowNanos;
    }
    begun = true;
    inheritNanos = Instants.NEVER;
  }

  private static boolean isIncomplete(Division division) {
    return division.causes.values().stream()
        .flatMap(Set::stream)
        .anyMatch(it -> it == LeftOut.NOT_OFFERED || it == LeftOut.PATH_UNTESTED);
  }

  /** Whether the kernel has been sent the last tables. */
  boolean hasBegun() {
    return begun;
  }

  /** Returns when {@link #set} must be called again. */
  long inheritNanos() {
    return inheritNanos;
  }

  /** The tables then last for {@code lifetimeNanos} or more. */
  void sendIfDue(long lifetimeNanos, long nowNanos, StepEffects out) {
    if (Instants.hasCome(renewNanos, nowNanos)) {
      Set<ServiceIp> gained = gainedIps();
      if (!gained.isEmpty()) {
        out.send(new Effect.AskKernel(new KernelRequest.DeleteClosed(gained)));
      }
      sent = tables;
      int seconds = (int) Math.ceilDiv(lifetimeNanos + RENEW_NANOS, SECOND_NANOS);
      out.send(new Effect.AskKernel(new KernelRequest.Divide(tables, ttlMax, seconds)));
      renewNanos = tables.isEmpty() ? Instants.NEVER : nowNanos + RENEW_NANOS;
    }
  }

  /* A target without a table has all of its flows on this host. */
  private Set<ServiceIp> gainedIps() {
    if (tables.equals(sent)) {
      return Set.of();
    }
    Map<Target, Double> shares = ownShares(tables);
    return ownShares(sent).entrySet().stream()
        .filter(before -> shares.getOrDefault(before.getKey(), 1.0) > before.getValue())
        .map(before -> before.getKey().ip())
        .collect(Collectors.toSet());
  }

  private static Map<Target, Double> ownShares(Map<BucketTable, Set<Target>> tables) {
    Map<Target, Double> shares = new HashMap<>();
    tables.forEach(
        (table, targets) -> {
          double share = table.ownShare();
          targets.forEach(target -> shares.put(target, share));
        });
    return shares;
  }

  long deadlineNanos() {
    return renewNanos;
  }
}
