package dev.starling.speaker.core.time;

/**
 * A clock that almost stops while the loop is busy. A probe may not have left during that time, and
 * its reply may wait in the queue, so that time is no evidence of silence. With thousands of IPs
 * one step takes longer than a probe timeout.
 */
public final class ListeningClock {
  /** What lasts longer at a stretch is no work but a pause: what was heard before it is old. */
  private static final long WORK_MAX_NANOS = 500_000_000L;

  /** How many times slower it goes then: a flood that keeps the loop at work must not stop it. */
  private static final int SLOWER = 32;

  private long behindNanos;
  private long lastNanos = Instants.NEVER;
  private long gaps;

  /** The loop was at work for so long. */
  public void worked(long nanos) {
    behindNanos += Math.min(nanos - nanos / SLOWER, WORK_MAX_NANOS);
  }

  /** The loop is so far behind that a reply may be dropped, or outwait even this clock. */
  public void fellBehind() {
    gaps++;
  }

  /** Returns a count that changes with each {@link #fellBehind}. */
  public long gaps() {
    return gaps;
  }

  /** What it shows at {@code nowNanos}; never less than before. */
  public long at(long nowNanos) {
    if (lastNanos == Instants.NEVER || nowNanos - behindNanos - lastNanos > 0) {
      lastNanos = nowNanos - behindNanos;
    }
    return lastNanos;
  }

  /** When it will show {@code dueNanos}, if there is no more work. */
  public long when(long dueNanos) {
    return dueNanos == Instants.NEVER ? Instants.NEVER : dueNanos + behindNanos;
  }
}
