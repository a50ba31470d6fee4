package dev.starling.speaker.core.l2;

import dev.starling.speaker.core.time.Instants;

/**
 * Detects a process pause in a speaker that is alone, where no observer can let its lease expire.
 */
final class PauseDetector {
  /** It looks ten times a second: a gap this long, its own work aside, is a pause. */
  static final long IDLE_NANOS = 300_000_000L;

  /** So is this one whatever filled it, for the captures have fallen silent by then. */
  private static final long WHOLE_NANOS = 500_000_000L;

  private long lastListenedNanos = Instants.NEVER;
  private long lastNanos;

  /**
   * Whether it has paused since the last look, and was alone at both.
   *
   * @param listenedNanos now, by the {@code ListeningClock}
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
