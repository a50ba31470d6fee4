package dev.starling.membership;

import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * The number of an ICMP echo request that stands in for a heartbeat (decision 61). The receiver's
 * kernel replies, and its speaker reads the request at its next wake-up. The number is negative,
 * unlike that of any other probe.
 *
 * @param receiver the {@link #addressOf address} of the receiver: the upper 32 bits
 * @param sender the {@link #tagOf tag} of the sender: 23 bits
 * @param offer whether the sender can do without this interval's heartbeat: 1 bit
 * @param round 8 bits
 */
@Internal
public record Beacon(int receiver, int sender, boolean offer, byte round) {
  private static final int TAG_SHIFT = 9;
  private static final int OFFER = 1 << 8;

  /** Depends on the incarnation, so that a host off the path cannot fill the receiver's socket. */
  public static int addressOf(MemberId member) {
    return Long.hashCode(member.node() ^ member.incarnation()) | Integer.MIN_VALUE;
  }

  public static int tagOf(MemberId member) {
    return (int) (member.node() >>> (Integer.SIZE + TAG_SHIFT));
  }

  public static boolean isBeacon(long number) {
    return number < 0;
  }

  public static Beacon of(long number) {
    return new Beacon(
        (int) (number >> Integer.SIZE),
        (int) number >>> TAG_SHIFT,
        (number & OFFER) != 0,
        (byte) number);
  }

  public long number() {
    int lower = (sender << TAG_SHIFT) | (offer ? OFFER : 0) | Byte.toUnsignedInt(round);
    return ((long) receiver << Integer.SIZE) | Integer.toUnsignedLong(lower);
  }
}
