package dev.starling.arpndp.responder;

/**
 * Recognises a client that repeats a multicast solicitation although it was answered. Such a client
 * holds on to another MAC address (RFC 7048), and ignores each answer without the Override flag.
 * For one thread; allocates nothing.
 */
final class RepeatedSolicitations {
  /** A client retransmits after a second (RETRANS_TIMER). A quicker one has lost its entry. */
  static final long SOONEST_NANOS = 900_000_000L;

  /** Covers the first back-off of RFC 7048, which is 3 s. */
  static final long LATEST_NANOS = 4_000_000_000L;

  private static final int PLACE_BITS = 8;
  private static final long MIX = 0x9e37_79b9_7f4a_7c15L;

  /** A collision forgets the older solicitation, whose client then asks once more. */
  private final long[] keys = new long[1 << PLACE_BITS];

  private final long[] askedNanos = new long[1 << PLACE_BITS];

  /** Records an answered solicitation, and returns whether it retransmits the last one. */
  boolean record(long askerMac, long targetHigh, long targetLow, long nowNanos) {
    long key = (((askerMac * MIX + targetHigh) * MIX + targetLow) * MIX) | 1;
    int place = (int) (key >>> (Long.SIZE - PLACE_BITS));
    long gapNanos = nowNanos - askedNanos[place];
    boolean repeated = keys[place] == key && gapNanos >= SOONEST_NANOS && gapNanos <= LATEST_NANOS;
    keys[place] = key;
    askedNanos[place] = nowNanos;
    return repeated;
  }
}
