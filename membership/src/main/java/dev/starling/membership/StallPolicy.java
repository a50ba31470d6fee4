package dev.starling.membership;

/**
 * How the detector treats a silent speaker whose kernel answers.
 *
 * @param graceNanos how long such a speaker stays a member; 0 for no longer than any other
 * @param sealedLease whether only heartbeats renew this member's lease. Otherwise the kernel of a
 *     stalled observer does so too, and that reply is not authenticated
 */
public record StallPolicy(long graceNanos, boolean sealedLease) {
  /** No grace: kernels are not probed for a stall. */
  public static final StallPolicy OFF = new StallPolicy(0, true);

  public boolean hasGrace() {
    return graceNanos > 0;
  }
}
