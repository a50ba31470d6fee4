package dev.starling.core.absence.restart;

import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.ListeningClock;

/**
 * Keeps a restarted speaker from becoming a candidate for IPs while its event loop is behind.
 *
 * <p>While n1's speaker restarts, its peers answer ARP in n1's name. They end that <i>grace</i>
 * when the new speaker describes itself as settled, and it claims its IPs when it has read their
 * acknowledgements. Suppose that it starts on a busy host, with seconds of events in its queue. It
 * would end its grace at once, and read the acknowledgements only seconds later, so that its IPs
 * would have no owner meanwhile. It therefore waits for a step without a backlog, but for at most a
 * third of its grace.
 */
final class CatchUp {
  /** A step without a backlog then shows that the queue is empty. */
  private static final long RETRY_NANOS = 10_000_000L;

  private final ListeningClock listening;

  /** The clock's count of backlogs at the last step. A change means that the loop is behind. */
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
