package dev.starling.membership;

/**
 * How the detector treats a silent speaker whose kernel answers.
 *
 * @param graceNanos how long such a speaker stays a member; 0 for no longer than any other
 * @param sealedLease whether only heartbeats renew this member's lease. Otherwise the kernel of a
 *     stalled observer does so too, and that reply is not authenticated
 * @param linkReplies whether all members count ARP and NDP replies of any host. Older releases do
 *     so only for a host that has never answered an echo request
 */
public record StallPolicy(long graceNanos, boolean sealedLease, boolean linkReplies) {
  /** No grace: kernels are not probed for a stall. */
  public static final StallPolicy OFF = new StallPolicy(0, true, false);
}
