package dev.starling.membership.detect;

/**
 * Recognizes that this observer was itself cut off or paused. The silence of its subjects then
 * proves nothing, so it waits until they have had time to reply: it sends no alert, and acts on no
 * alert. Leases stay safe, because an observer may always alert later than the timeout.
 */
final class OwnOutage {
  /** The most waits in a row. A starved observer must still detect dead members. */
  private static final int WAITS_MAX = 2;

  /** For this many timeouts of an outage, the wait is prolonged while no witness replies. */
  private static final int TIMEOUTS_MAX = 3;

  private final DetectorSettings settings;
  private long heardNanos;

  /** When a peer was last heard. Unlike {@link #heardNanos}, our own pause does not reset it. */
  private long peerHeardNanos;

  private boolean awaitsWitness;
  private boolean waiting;
  private long untilNanos;
  private int waits;

  /** How often the present wait was prolonged because the detector ran late at its end. */
  private int extensions;

  /** How often this process has paused since a peer was last heard. */
  private int pauses;

  OwnOutage(DetectorSettings settings) {
    this.settings = settings;
  }

  /** Resets the state when this member gets its first peers. */
  void start(long nowNanos) {
    heardNanos = nowNanos;
    peerHeardNanos = nowNanos;
    awaitsWitness = false;
    waiting = false;
    waits = 0;
    extensions = 0;
    pauses = 0;
  }

  /** A datagram or a reply to a probe has come from any peer. */
  void heard(long nowNanos) {
    heard(nowNanos, nowNanos);
  }

  /** The same for a datagram that has waited in the socket. */
  void heard(long arrivedNanos, long nowNanos) {
    pauses = 0;
    peerHeardNanos = arrivedNanos - peerHeardNanos > 0 ? arrivedNanos : peerHeardNanos;
    awaitsWitness = false;
    resumed(arrivedNanos, nowNanos);
  }

  private void resumed(long sinceNanos, long nowNanos) {
    if (isOutage(sinceNanos - heardNanos) && waits < WAITS_MAX) {
      waits++;
      await(nowNanos);
    }
    heardNanos = sinceNanos - heardNanos > 0 ? sinceNanos : heardNanos;
  }

  /**
   * Sets whether a probe of the witnesses is still unanswered. While it is, each tick prolongs the
   * wait without another call, so a late event loop cannot end the wait.
   */
  void awaitWitness(boolean awaits) {
    awaitsWitness = awaits;
  }

  /** Whether neither a peer nor a witness is heard. False after {@link #TIMEOUTS_MAX} timeouts. */
  boolean isCutOff(long nowNanos) {
    return awaitsWitness
        && isOutage(nowNanos - peerHeardNanos)
        && nowNanos - heardNanos < TIMEOUTS_MAX * settings.timeoutNanos();
  }

  /** Starts, prolongs or ends the wait, at a tick that runs {@code lateNanos} after it was due. */
  void ticked(long lateNanos, long nowNanos) {
    if (isOutage(lateNanos) && pauses < WAITS_MAX) {
      pauses++;
      resumed(nowNanos, nowNanos);
    }
    if (isCutOff(nowNanos)) {
      await(nowNanos);
    } else if (isWaitCutShort(lateNanos, nowNanos) && extensions < WAITS_MAX) {
      extensions++;
      await(nowNanos);
    }
    if (waiting && nowNanos - untilNanos >= 0) {
      waiting = false;
      waits = 0;
      extensions = 0;
    }
  }

  /*
   * Whether the detector ran late near the end of the wait, and so has not sent the heartbeats that
   * the peers were to answer during it.
   */
  private boolean isWaitCutShort(long lateNanos, long nowNanos) {
    return waiting
        && lateNanos > settings.intervalNanos() / 2
        && untilNanos - nowNanos < settings.intervalNanos();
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

  /* Whether a gap is too long to be explained by one lost heartbeat, even with a single peer. */
  private boolean isOutage(long gapNanos) {
    return gapNanos >= 5 * settings.intervalNanos() / 2;
  }

  /* Starts a wait of two intervals, in which each observed member gets two heartbeats. */
  private void await(long nowNanos) {
    waiting = true;
    untilNanos = nowNanos + 2 * settings.intervalNanos();
  }
}
