package dev.starling.core.absence.restart;

import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.ListeningClock;

/**
 * Keeps a restarted speaker from becoming a candidate while its loop is behind. The peers would
 * stop answering for it at once, and it would read their acknowledgements only seconds later.
 */
final class CatchUp {
  /** A step without a backlog then shows that the queue is empty. */
  private static final long RETRY_NANOS = 10_000_000L;

  private final ListeningClock listening;
  private long gaps;
  private long limitNanos = Instants.NEVER;
  private long retryNanos = Instants.NEVER;

  CatchUp(ListeningClock listening) {
    this.listening = listening;
  }

  /** The wait takes at most a third of the grace, which {@code covered} says is running. */
  void update(boolean covered, int graceMillis, long nowNanos) {
    if (covered) {
      limitNanos = Instants.earlier(limitNanos, Instants.after(nowNanos, graceMillis / 3));
    }
    boolean waits = covered && gaps != listening.gaps() && !Instants.hasCome(limitNanos, nowNanos);
    gaps = listening.gaps();
    retryNanos = waits ? nowNanos + RETRY_NANOS : Instants.NEVER;
  }

  /** Returns {@link Instants#NEVER} unless the speaker must wait. */
  long deadlineNanos() {
    return retryNanos;
  }
}
