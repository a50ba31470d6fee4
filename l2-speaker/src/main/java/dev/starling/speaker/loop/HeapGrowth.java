package dev.starling.speaker.loop;

/**
 * Tells when the heap is worth a collection of our own: it has grown, and has stopped growing. The
 * JVM would wait until it is full, which it gets in a burst of work, as in a failover.
 */
final class HeapGrowth {
  private static final long WORTH_BYTES_MIN = 3 << 20;
  private static final long WORTH_BYTES_MAX = 1 << 30;

  private final long pauseNanosMax;
  private long worthBytes = WORTH_BYTES_MIN;
  private long smallestBytes;
  private long lastBytes;

  /** After each pause beyond {@code pauseNanosMax} it takes four times the growth. */
  HeapGrowth(long pauseNanosMax) {
    this.pauseNanosMax = pauseNanosMax;
  }

  /**
   * Whether to collect a heap that has {@code bytes} now; {@code over} if its growth is known to
   * be.
   */
  boolean isDue(long bytes, boolean over) {
    boolean rests = over || bytes == lastBytes;
    lastBytes = bytes;
    smallestBytes = Math.min(smallestBytes, bytes);
    return rests && bytes - smallestBytes >= worthBytes;
  }

  /** A collection of {@code pauseNanos} has left a heap of {@code bytes}. */
  void collected(long bytes, long pauseNanos) {
    smallestBytes = bytes;
    worthBytes =
        pauseNanos > pauseNanosMax ? Math.min(4 * worthBytes, WORTH_BYTES_MAX) : WORTH_BYTES_MIN;
  }
}
