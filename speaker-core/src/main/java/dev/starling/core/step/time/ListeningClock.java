package dev.starling.core.step.time;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A clock that almost stops while the loop is busy. A probe may not have left during that time, and
 * its reply may wait in the queue, so that time is no evidence of silence. With thousands of IPs
 * one step takes longer than a probe timeout.
 */
public final class ListeningClock {
  /**
   * The most that one busy period delays the clock. A longer one is a pause, which ages replies.
   */
  private static final long WORK_MAX_NANOS = 500_000_000L;

  /** How many times slower the clock runs in a busy loop. A flood of events must not stop it. */
  private static final int SLOWDOWN = 32;

  /** An event that has waited for more busy periods than these seems older than it is. */
  private static final int READINGS_MAX = 1_024;

  private record Reading(long realNanos, long listeningNanos) {}

  /** The starts of the last busy periods, newest first. */
  private final Deque<Reading> readings = new ArrayDeque<>();

  private long lastRealNanos;
  private long behindNanos;
  private long lastNanos = Instants.NEVER;
  private long gaps;

  /** Records that the loop was busy for {@code nanos}. */
  public void worked(long nanos) {
    if (lastNanos != Instants.NEVER) {
      readings.addFirst(new Reading(lastRealNanos, lastNanos));
    }
    if (readings.size() > READINGS_MAX) {
      readings.removeLast();
    }
    behindNanos += Math.min(nanos - nanos / SLOWDOWN, WORK_MAX_NANOS);
  }

  /** Records a backlog so long that a reply may be dropped, or be late even by this clock. */
  public void fellBehind() {
    gaps++;
  }

  /** Returns a count that changes with each {@link #fellBehind}. */
  public long gaps() {
    return gaps;
  }

  /** Returns this clock's time at the real time {@code nowNanos}. It never goes back. */
  public long at(long nowNanos) {
    if (lastNanos == Instants.NEVER || nowNanos - behindNanos - lastNanos > 0) {
      lastNanos = nowNanos - behindNanos;
      lastRealNanos = nowNanos;
    }
    return lastNanos;
  }

  /** Returns the time that this clock had at {@code realNanos}, which is not in the future. */
  public long atEarlier(long realNanos, long nowNanos) {
    long nanos = at(nowNanos) - (nowNanos - realNanos);
    for (Reading each : readings) {
      if (realNanos - each.realNanos >= 0) {
        return Instants.later(nanos, each.listeningNanos);
      }
      nanos = each.listeningNanos - (each.realNanos - realNanos);
    }
    return nanos;
  }

  /** Returns the real time at which this clock reaches {@code dueNanos}, if the loop stays idle. */
  public long when(long dueNanos) {
    return dueNanos == Instants.NEVER ? Instants.NEVER : dueNanos + behindNanos;
  }
}
