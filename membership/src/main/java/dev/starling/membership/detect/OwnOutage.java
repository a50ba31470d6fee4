package dev.starling.membership.detect;

/**
 * Recognizes that this observer was itself cut off or paused. The silence of its subjects then
 * proves nothing, so it waits until they have had time to answer: it reports no member, and acts on
 * no report. The lease stays safe, because an observer may always report later than the timeout.
 */
final class OwnOutage {
  /** Waits without a verdict between them, at most. A starved observer must still find the dead. */
  private static final int WAITS_MAX = 2;

  /** Silent witnesses prolong the wait only in the first timeouts of an outage. */
  private static final int TIMEOUTS_MAX = 3;

  private final DetectorSettings settings;
  private long heardNanos;
  private boolean waiting;
  private long untilNanos;
  private int waits;

  /** Own pauses since a peer was last heard. */
  private int pauses;

  OwnOutage(DetectorSettings settings) {
    this.settings = settings;
  }

  /** This member has got its first peers. */
  void start(long nowNanos) {
    heardNanos = nowNanos;
    waiting = false;
    waits = 0;
    pauses = 0;
  }

  /** A datagram or a reply to a probe has come from any peer. */
  void heard(long nowNanos) {
    pauses = 0;
    resumed(nowNanos);
  }

  private void resumed(long nowNanos) {
    if (isOutage(nowNanos - heardNanos) && waits < WAITS_MAX) {
      waits++;
      await(nowNanos);
    }
    heardNanos = nowNanos;
  }

  /** No witness answers. Returns whether no peer is heard either, so that the wait goes on. */
  boolean witnessSilent(long nowNanos) {
    long silentNanos = nowNanos - heardNanos;
    boolean cutOff =
        silentNanos > 3 * settings.intervalNanos() / 2
            && silentNanos < TIMEOUTS_MAX * settings.timeoutNanos();
    if (cutOff) {
      await(nowNanos);
    }
    return cutOff;
  }

  /** The detector runs, {@code lateNanos} after it was due. */
  void looked(long lateNanos, long nowNanos) {
    if (isOutage(lateNanos) && pauses < WAITS_MAX) {
      pauses++;
      resumed(nowNanos);
    }
    if (waiting && nowNanos - untilNanos >= 0) {
      waiting = false;
      waits = 0;
    }
  }

  boolean isWaiting() {
    return waiting;
  }

  /** Returns {@code dueNanos}, or the end of the wait if that is later. */
  long postpone(long dueNanos) {
    return waiting && untilNanos - dueNanos > 0 ? untilNanos : dueNanos;
  }

  /** The earlier of {@code elseNanos} and the end of the wait. */
  long nextNanos(long elseNanos) {
    return waiting && untilNanos - elseNanos < 0 ? untilNanos : elseNanos;
  }

  /* Longer than one lost heartbeat of the only peer. */
  private boolean isOutage(long gapNanos) {
    return gapNanos >= 5 * settings.intervalNanos() / 2;
  }

  /* Each subject is asked twice in this time. */
  private void await(long nowNanos) {
    waiting = true;
    untilNanos = nowNanos + 2 * settings.intervalNanos();
  }
}
