package dev.starling.membership.detect;

/**
 * The end of the lease as the speaker sees it. A new view cannot extend it until the speaker has
 * acted on that view. {@link Long#MAX_VALUE} means never; compare other values by their difference.
 */
final class LeaseEnd {
  private long untilNanos = Long.MAX_VALUE;
  private long capNanos = Long.MAX_VALUE;

  long nanos() {
    return untilNanos;
  }

  /** Keeps the end from moving beyond its present value, until {@link #uncap}. */
  void cap() {
    capNanos = untilNanos;
  }

  void uncap() {
    capNanos = Long.MAX_VALUE;
  }

  /**
   * Sets the end of the lease to {@code leaseNanos}. While the speaker has not acted on a new view,
   * the end cannot move past the value that it had when that view arrived; see {@link #cap}.
   */
  void renew(long leaseNanos) {
    boolean openEnded = capNanos == Long.MAX_VALUE || leaseNanos == Long.MAX_VALUE;
    boolean leaseFirst = openEnded ? leaseNanos < capNanos : leaseNanos - capNanos < 0;
    untilNanos = leaseFirst ? leaseNanos : capNanos;
  }
}
