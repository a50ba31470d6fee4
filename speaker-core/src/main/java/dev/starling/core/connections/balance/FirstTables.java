package dev.starling.core.connections.balance;

import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.PeerWait;

/**
 * Delays the candidacy of a host that has booted until its bucket tables are in force. Those tables
 * make its kernel pass the flows of a balanced IP to the nodes that serve them.
 *
 * <p>Suppose that n1 boots, and is the preferred owner of an IP that n2 and n3 serve. If it claimed
 * the IP without tables, it would keep all UDP flows and sticky clients for itself, and they would
 * lose their sessions on n2 and n3. The wait ends after 8 s, so that a stuck kernel cannot keep n1
 * out for ever. See {@code BalanceSimTest.anOwnerThatBootsSlowlyClaimsOnlyWithItsTables} and {@code
 * anOwnerThatReturnsClaimsOnlyWithTheBucketsOfAllOthers}.
 */
final class FirstTables {

  private long untilNanos = Instants.NEVER;
  private boolean missing;
  private boolean expired;

  /** Sets whether peers may serve flows that the kernel would not pass on to them. */
  void setMissing(boolean next, long nowNanos) {
    missing = next;
    if (missing && untilNanos == Instants.NEVER) {
      untilNanos = nowNanos + PeerWait.LIMIT_NANOS;
    }
    expired |= Instants.hasCome(untilNanos, nowNanos);
  }

  /** A host that has booted alone waits again at the merge. */
  void reset() {
    untilNanos = Instants.NEVER;
    expired = false;
  }

  boolean areAwaited() {
    return missing && !expired;
  }

  long deadlineNanos() {
    return areAwaited() ? untilNanos : Instants.NEVER;
  }
}
