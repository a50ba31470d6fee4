package dev.starling.core.announce.l2;

import dev.starling.core.step.time.Instants;

/**
 * Detects a process pause in a speaker that is alone, where no observer can let its lease expire.
 *
 * <p>Suppose that n1 is alone, and its process freezes for a second. A peer outside the view may
 * probe meanwhile, get no reply, and claim n1's IPs. n1's earlier probes then prove nothing, so
 * {@link DuplicateAddressProbe} repeats them after a pause. See {@code
 * DuplicateAddressProbeTest.pauseOfOneWhoIsAloneIsFollowedByTheQuestion}.
 */
final class PauseDetector {
  /**
   * The gap between two steps that counts as a pause, not counting the time that the loop was busy.
   * A lone speaker steps ten times a second.
   */
  static final long IDLE_NANOS = 300_000_000L;

  /**
   * The gap between two steps that counts as a pause even if the loop was busy: the captures have
   * stopped answering by then.
   */
  static final long REAL_GAP_NANOS = 500_000_000L;

  private long lastListenedNanos = Instants.NEVER;
  private long lastNanos;

  /** Whether a pause that ends now has stopped the answers. Call it before {@link #noteStep}. */
  boolean isLong(long nowNanos) {
    return nowNanos - lastNanos >= REAL_GAP_NANOS;
  }

  /**
   * Whether the process has paused since {@link #noteStep}, and the speaker was alone both times.
   *
   * @param listenedNanos the current time of the {@code ListeningClock}
   */
  boolean hasPaused(boolean alone, long listenedNanos, long nowNanos) {
    return alone
        && lastListenedNanos != Instants.NEVER
        && (listenedNanos - lastListenedNanos > IDLE_NANOS
            || nowNanos - lastNanos >= REAL_GAP_NANOS);
  }

  /** Records a step, from which the next gap is measured. */
  void noteStep(boolean alone, long listenedNanos, long nowNanos) {
    lastListenedNanos = alone ? listenedNanos : Instants.NEVER;
    lastNanos = nowNanos;
  }
}
