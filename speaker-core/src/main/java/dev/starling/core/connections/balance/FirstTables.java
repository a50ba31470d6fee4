package dev.starling.core.connections.balance;

import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.PeerWait;

/**
 * Delays the candidacy of a host that has booted until its bucket tables are in force. If it
 * claimed an IP without them, it would take the UDP flows and the sticky clients of all other
 * nodes.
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
