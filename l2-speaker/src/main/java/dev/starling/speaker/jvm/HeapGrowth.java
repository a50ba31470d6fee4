package dev.starling.speaker.jvm;

/**
 * Decides when an explicit garbage collection pays: the heap has grown and stopped growing. The JVM
 * would wait until the heap is full, which happens in a burst of work such as a failover.
 */
final class HeapGrowth {
  private static final long WORTH_BYTES_MIN = 3 << 20;
  private static final long WORTH_BYTES_MAX = 1 << 30;
  private static final int BACKOFF_LOOKS_MAX = 720;

  private final long pauseNanosMax;
  private long worthBytes = WORTH_BYTES_MIN;
  private long smallestBytes;
  private long lastBytes;
  private boolean harmful;
  private int backoffLooks;
  private int looksToSkip;

  /**
   * After each pause beyond {@code pauseNanosMax} it takes four times the growth. One that is half
   * as long again is the last: the others were about to give this speaker up.
   */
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
    if (looksToSkip > 0) {
      looksToSkip--;
      return false;
    }
    return !harmful && rests && bytes - smallestBytes >= worthBytes;
  }

  /**
   * Whether the JVM will soon collect a heap of {@code bytes} by itself, at whatever moment: two
   * thirds of the way to a full old generation, which is three quarters of {@code bytesMax}.
   */
  boolean isNearlyFull(long bytes, long bytesMax) {
    smallestBytes = Math.min(smallestBytes, bytes);
    long roomBytes = bytesMax / 4 * 3 - smallestBytes;
    return bytes - smallestBytes >= Math.max(roomBytes / 3 * 2, bytesMax / 16);
  }

  /** A collection that the others were told of has left a heap of {@code bytes}. */
  void collectedWithNotice(long bytes) {
    smallestBytes = bytes;
  }

  /** There was no good moment. To look for one costs a busy node time, so that backs off. */
  void putOff() {
    backoffLooks = Math.clamp(2L * backoffLooks, 1, BACKOFF_LOOKS_MAX);
    looksToSkip = backoffLooks;
  }

  /** A collection of {@code pauseNanos} has left a heap of {@code bytes}. */
  void collected(long bytes, long pauseNanos) {
    smallestBytes = bytes;
    backoffLooks = 0;
    harmful = pauseNanos > pauseNanosMax + pauseNanosMax / 2;
    worthBytes =
        pauseNanos > pauseNanosMax ? Math.min(4 * worthBytes, WORTH_BYTES_MAX) : WORTH_BYTES_MIN;
  }
}
