package dev.starling.membership.detect;

import java.util.Arrays;

/** When each member of a view was last known to be in it; see {@link QuorumLease}. Immutable. */
public final class Sightings {
  /** The age of a member that was not seen, or too long ago. */
  static final int UNSEEN = 255;

  /** A digest of the view's sequence number and members. */
  public final long view;

  /** The sender's clock at the time of sending. */
  public final long stampNanos;

  /** The time from which the ages count back: on the receiver's clock, and not after sending. */
  public final long baseNanos;

  /** The unit of the ages. */
  public final int unitMicros;

  private final byte[] ages;

  /**
   * Copies the ages.
   *
   * @param ages how many units before {@code baseNanos} each member was seen, in the view's order;
   *     empty unless the sender has a recent {@code stampNanos} of the receiver
   */
  public Sightings(long view, long stampNanos, long baseNanos, int unitMicros, byte[] ages) {
    this.view = view;
    this.stampNanos = stampNanos;
    this.baseNanos = baseNanos;
    this.unitMicros = unitMicros;
    this.ages = ages.clone();
  }

  /** Returns the number of ages. */
  public int members() {
    return ages.length;
  }

  /** Returns a copy of the ages. */
  public byte[] ages() {
    return ages.clone();
  }

  int age(int member) {
    return Byte.toUnsignedInt(ages[member]);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Sightings that
        && view == that.view
        && stampNanos == that.stampNanos
        && baseNanos == that.baseNanos
        && unitMicros == that.unitMicros
        && Arrays.equals(ages, that.ages);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(view ^ stampNanos);
  }
}
