package dev.starling.core.announce.l2;

import dev.starling.core.ownership.PlannedMoves;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.Set;

/**
 * The IPs of a draining speaker that another member has announced. The speaker stops answering for
 * each at once. Otherwise two nodes would answer until the slowest successor has acknowledged.
 */
final class DrainHandover {
  private final Set<ServiceIp> taken = new HashSet<>();
  private boolean changed;
  private long nextBatchNanos = Instants.NEVER;

  /** Records that a member has announced {@code ip}, which this speaker still owns. */
  void claimed(ServiceIp ip) {
    changed |= taken.add(ip);
  }

  /**
   * Returns whether the answer tables must be rebuilt. A rebuild visits every IP, so the
   * successors' claims are batched.
   */
  boolean update(boolean draining, long nowNanos) {
    if (!draining) {
      boolean any = !taken.isEmpty();
      taken.clear();
      changed = false;
      nextBatchNanos = Instants.NEVER;
      return any;
    }
    if (!changed || (nextBatchNanos != Instants.NEVER && nowNanos - nextBatchNanos < 0)) {
      return false;
    }
    changed = false;
    nextBatchNanos = nowNanos + PlannedMoves.BATCH_NANOS;
    return true;
  }

  Set<ServiceIp> taken() {
    return taken;
  }

  long deadlineNanos() {
    return changed ? nextBatchNanos : Instants.NEVER;
  }
}
