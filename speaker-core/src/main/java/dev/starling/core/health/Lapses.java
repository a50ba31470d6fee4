package dev.starling.core.health;

import dev.starling.core.ownership.placement.Takeover;
import dev.starling.core.step.time.Delays;

/**
 * Decides when an owner has lacked its lease for so long that a peer may have taken its place. Its
 * IPs then count as released, for the commands of each service without a primary.
 *
 * <p>Suppose that n1's speaker stalls for 2 s. Its lease lapses, but its peers wait for the stall
 * grace and move nothing, so {@code onRelease} would stop an application that still serves. A lapse
 * therefore counts only when it is longer than each wait that applies: 1 s, the stall grace unless
 * the speaker was evicted, and what the service's takeover delay allows while the peers wait for
 * this node.
 */
final class Lapses {

  private long leasedNanos;

  /** The last {@link ElectionState#unsettled} with a lease. A higher count reveals an eviction. */
  private long unsettledWithLease;

  private Mandate mandate = Mandate.NONE;
  private long stallNanos;
  private long unleasedForNanos;

  /** Counts this moment as one with a lease. */
  void reset(long nowNanos) {
    leasedNanos = nowNanos;
  }

  /** Measures the gaps up to now. That also catches a pause of the whole process. */
  void update(ElectionState election, boolean leased, long stallGraceNanos, long nowNanos) {
    mandate = election.mandate();
    boolean evicted = election.unsettled() != unsettledWithLease;
    // The lease is read up to a tick before a pause, and up to a tick after its return.
    stallNanos = evicted ? 0 : stallGraceNanos + 2 * CommandScheduler.TICK_NANOS;
    unleasedForNanos = nowNanos - leasedNanos;
    if (leased) {
      leasedNanos = nowNanos;
      unsettledWithLease = election.unsettled();
    }
  }

  /**
   * Returns how long a service may lack an owner before the last one runs {@code onRelease}. A
   * member of a quorum may take its time to settle again, because its peers see it and wait.
   */
  long patienceNanos(Takeover takeover) {
    boolean seen = mandate.awaited() && mandate.hasQuorum();
    return toleranceNanos(takeover) + (seen ? Delays.RECONNECT_NANOS + Delays.REJOIN_NANOS : 0);
  }

  /** One late heartbeat must release nothing, even if the peers do not wait. */
  private long toleranceNanos(Takeover takeover) {
    return Math.max(Delays.RECLAIM_NANOS, mandate.awaited() ? takeover.toleranceNanos() : 0);
  }

  boolean lostLease(Takeover takeover) {
    return unleasedForNanos > Math.max(toleranceNanos(takeover), stallNanos);
  }
}
