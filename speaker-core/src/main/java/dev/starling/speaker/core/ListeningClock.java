package dev.starling.speaker.core;

/**
 * The time for which the loop has listened: it all but stands still while the loop is at work.
 * Meanwhile a question may not have left, and its answer lies in the queue, so that time shows no
 * silence. With thousands of IPs one step lasts longer than an answer is waited for.
 */
final class ListeningClock {
  /** What lasts longer at a stretch is no work but a pause: what was heard before it is old. */
  private static final long WORK_MAX_NANOS = 500_000_000L;

  /** How many times slower it goes then: a flood that keeps the loop at work must not stop it. */
  private static final int SLOWER = 32;

  private long behindNanos;
  private long lastNanos = Instants.NEVER;

  /** The loop was at work for so long. */
  void worked(long nanos) {
    behindNanos += Math.min(nanos - nanos / SLOWER, WORK_MAX_NANOS);
  }

  /** What it shows at {@code nowNanos}; never less than before. */
  long at(long nowNanos) {
    if (lastNanos == Instants.NEVER || nowNanos - behindNanos - lastNanos > 0) {
      lastNanos = nowNanos - behindNanos;
    }
    return lastNanos;
  }

  /** When it will show {@code dueNanos}, if there is no more work. */
  long when(long dueNanos) {
    return dueNanos == Instants.NEVER ? Instants.NEVER : dueNanos + behindNanos;
  }
}
