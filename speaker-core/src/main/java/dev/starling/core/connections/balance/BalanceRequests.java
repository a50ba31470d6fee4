package dev.starling.core.connections.balance;

import dev.starling.core.Effect;
import dev.starling.core.connections.balance.buckets.BucketRequest;
import dev.starling.core.connections.balance.buckets.BucketTable;
import dev.starling.core.connections.balance.buckets.BucketTable.Target;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends the bucket tables to the kernel, and renews them before they expire. A table says which
 * node gets each new flow of a balanced IP. No failover waits for the tables: without one, the ring
 * of forwarding rules still finds every TCP connection.
 *
 * <p>Suppose that the speaker of the owner n1 restarts. At first it has no offers from n2 and n3,
 * and has tested no path, so its first table would name only n1. That would move the UDP flows and
 * sticky clients of both peers, and move them back a moment later. So a new speaker leaves its
 * predecessor's tables in force until its own are complete, for 10 s at most ({@code
 * BalanceSimTest.aRestartOfAnySpeakersMovesNoBucket}).
 *
 * <p>When a table changes, the class also has the closed conntrack entries of its IPs deleted. A
 * client may reuse its port for a connection to another node, whose packets the stale entry would
 * keep here ({@code aChangeOfTheSharesSweepsConntrackAndOpensASearchOfAllNodesForTheIdleTime}).
 */
final class BalanceRequests {
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long RENEW_NANOS = 10 * SECOND_NANOS;

  /** The longest that a new speaker leaves its predecessor's tables in force. */
  private static final long INHERIT_NANOS = 10 * SECOND_NANOS;

  private Map<BucketTable, Set<Target>> tables = Map.of();
  private final ShareChanges changes = new ShareChanges();
  private final Set<ServiceIp> unswept = new HashSet<>();
  private long sweepNanos = Instants.NEVER;
  private int ttlMax;
  private long renewNanos = Instants.NEVER;
  private long inheritNanos = Instants.NEVER;
  private boolean begun;
  private BucketRequest.@Nullable Divide unwritten;

  /**
   * Replaces the tables. The first ones wait until they are complete, or else a restart would move
   * the flows of all nodes that this speaker has not probed yet.
   *
   * @param mayWait whether the previous speaker's tables, if they are still in force, are better
   */
  void set(Map<BucketTable, Set<Target>> next, int ringTtlMax, boolean mayWait, long nowNanos) {
    if (!begun) {
      inheritNanos = Instants.earlier(inheritNanos, nowNanos + INHERIT_NANOS);
      if (mayWait && inheritNanos - nowNanos > 0) {
        return;
      }
    }
    if (!begun || ttlMax != ringTtlMax || !tables.equals(next)) {
      tables = next;
      ttlMax = ringTtlMax;
      renewNanos = nowNanos;
    }
    begun = true;
    inheritNanos = Instants.NEVER;
  }

  /** Whether the kernel has been sent the last tables. */
  boolean hasBegun() {
    return begun;
  }

  void written(BucketRequest.Divide request) {
    unwritten = request.equals(unwritten) ? null : unwritten;
  }

  /** Whether the last tables are in force. */
  boolean isWritten(long nowNanos) {
    return begun && unwritten == null && !Instants.hasCome(renewNanos, nowNanos);
  }

  /** Returns when {@link #set} must be called again. */
  long inheritNanos() {
    return inheritNanos;
  }

  /** The tables then last for {@code lifetimeNanos} or more. */
  void sendIfDue(long lifetimeNanos, long nowNanos, StepEffects out) {
    if (Instants.hasCome(renewNanos, nowNanos)) {
      Set<ServiceIp> changed = changes.follow(tables, nowNanos);
      if (!changed.isEmpty()) {
        out.send(new Effect.AskKernel(new BucketRequest.DeleteClosed(changed)));
        unswept.addAll(changed);
        sweepNanos = nowNanos + SECOND_NANOS;
      }
      int seconds = (int) Math.ceilDiv(lifetimeNanos + RENEW_NANOS, SECOND_NANOS);
      unwritten = new BucketRequest.Divide(changes.withSearches(nowNanos), ttlMax, seconds);
      out.send(new Effect.AskKernel(unwritten));
      renewNanos = tables.isEmpty() ? Instants.NEVER : nowNanos + RENEW_NANOS;
    }
    // Connections go on closing until the owner has the new shares too.
    if (Instants.hasCome(sweepNanos, nowNanos)) {
      out.send(new Effect.AskKernel(new BucketRequest.DeleteClosed(Set.copyOf(unswept))));
      unswept.clear();
      sweepNanos = Instants.NEVER;
    }
  }

  long deadlineNanos() {
    return Instants.earlier(renewNanos, sweepNanos);
  }
}
