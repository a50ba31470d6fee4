package dev.starling.speaker.core;

/** Notices the pauses of a speaker that is alone, and so has no observer to take its permit. */
final class PauseWatch {
  /** It looks ten times a second: a gap this long, its own work aside, is a pause. */
  static final long IDLE_NANOS = 300_000_000L;

  /** So is this one whatever filled it, for the captures have fallen silent by then. */
  private static final long WHOLE_NANOS = 500_000_000L;

  private long lastListenedNanos = Instants.NEVER;
  private long lastNanos;

  /**
   * Whether it has paused since the last look, and was alone at both.
   *
   * @param listenedNanos now, by the {@link ListeningClock}
   */
  boolean hasPaused(boolean alone, long listenedNanos, long nowNanos) {
    boolean paused =
        alone
            && lastListenedNanos != Instants.NEVER
            && (listenedNanos - lastListenedNanos > IDLE_NANOS
                || nowNanos - lastNanos >= WHOLE_NANOS);
    lastListenedNanos = alone ? listenedNanos : Instants.NEVER;
    lastNanos = nowNanos;
    return paused;
  }
}
