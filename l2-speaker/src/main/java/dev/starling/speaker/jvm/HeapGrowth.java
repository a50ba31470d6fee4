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
   * A pause above {@code pauseNanosMax} quadruples the growth threshold. A pause above 1.5 times
   * that limit ends optional collections, because the peers nearly suspected this speaker.
   */
  HeapGrowth(long pauseNanosMax) {
    this.pauseNanosMax = pauseNanosMax;
  }

  /**
   * Records the heap's size, and returns whether to collect it; {@code over} means that its growth
   * has ended.
   */
  boolean sampleGrowth(long bytes, boolean over) {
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
   * Records the heap's size, and returns whether the JVM will soon start a full collection by
   * itself: the heap has used two thirds of the free room in the old generation, whose size is
   * three quarters of {@code bytesMax}.
   */
  boolean sampleFullness(long bytes, long bytesMax) {
    smallestBytes = Math.min(smallestBytes, bytes);
    long roomBytes = bytesMax / 4 * 3 - smallestBytes;
    return bytes - smallestBytes >= Math.max(roomBytes / 3 * 2, bytesMax / 16);
  }

  /** Records the heap size after a collection that was announced to the peers. */
  void collectedWithNotice(long bytes) {
    smallestBytes = bytes;
  }

  /** Postpones a collection with exponential backoff, since testing for a spare core costs CPU. */
  void putOff() {
    backoffLooks = Math.clamp(2L * backoffLooks, 1, BACKOFF_LOOKS_MAX);
    looksToSkip = backoffLooks;
  }

  /** Records the heap size and pause of a collection, and adapts the growth threshold. */
  void collected(long bytes, long pauseNanos) {
    smallestBytes = bytes;
    backoffLooks = 0;
    harmful = pauseNanos > pauseNanosMax + pauseNanosMax / 2;
    worthBytes =
        pauseNanos > pauseNanosMax ? Math.min(4 * worthBytes, WORTH_BYTES_MAX) : WORTH_BYTES_MIN;
  }
}
