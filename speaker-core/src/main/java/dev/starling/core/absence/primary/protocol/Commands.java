package dev.starling.core.absence.primary.protocol;

import dev.starling.core.step.time.Instants;

/**
 * Which command of a service runs on one host, {@code onClaim} to promote or {@code onRelease} to
 * demote, and when the next attempt is due. It is part of the {@link State}.
 *
 * <p>Suppose that n2's {@code onClaim} fails. Without a repetition one passing fault would leave
 * the service without a primary, and with endless ones a broken n2 would keep it from a working n3.
 * So the pauses double, and after three failures n2 gives up and is only the last resort for a
 * minute ({@code PrimarySimTest.aFailedPromotionIsRepeatedAndThenTheNextHostGetsItsTurn}). A failed
 * {@code onRelease} is repeated every 10 s, because the application may still accept writes.
 *
 * @param failures the attempts in a row that have not given a healthy primary
 * @param waitNanos the time until the next attempt
 * @param undemoted whether the last {@code onRelease} has failed
 */
public record Commands(Command running, int failures, long waitNanos, boolean undemoted) {
  static final Commands IDLE =
      new Commands(Command.NONE, /* failures= */ 0, /* waitNanos= */ 0, /* undemoted= */ false);

  /** After this many failed promotions another host gets its turn. */
  private static final int ATTEMPTS = 3;

  private static final int FAILURES_MAX = 6;
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long PAUSE_MAX_NANOS = 30 * SECOND_NANOS;
  private static final long DEMOTION_PAUSE_NANOS = 10 * SECOND_NANOS;

  /** How long a host stays the last resort after it has given up. */
  static final long GIVEN_UP_NANOS = 60 * SECOND_NANOS;

  /** A failing application gets this long to recover, or to move, before it is started again. */
  static final long RESTART_NANOS = 5 * SECOND_NANOS;

  /** What the host is told to run. */
  public enum Command {
    NONE,
    PROMOTE,
    DEMOTE
  }

  public boolean isIdle() {
    return running == Command.NONE;
  }

  boolean isDue() {
    return isIdle() && waitNanos == 0;
  }

  public boolean hasGivenUp() {
    return failures >= ATTEMPTS;
  }

  Commands after(long elapsedNanos) {
    return waiting(Math.max(0, waitNanos - elapsedNanos));
  }

  Commands waiting(long nanos) {
    return new Commands(running, failures, nanos, undemoted);
  }

  Commands running(Command command) {
    return new Commands(command, failures, 0, undemoted);
  }

  Commands withoutFailures() {
    return new Commands(running, 0, waitNanos, undemoted);
  }

  /** Ends an {@code onClaim} that has not given a healthy primary. The pauses double. */
  Commands failed(long firstPauseNanos) {
    long pauseNanos = Instants.doubled(firstPauseNanos, failures, PAUSE_MAX_NANOS);
    return new Commands(Command.NONE, Math.min(failures + 1, FAILURES_MAX), pauseNanos, undemoted);
  }

  Commands promotionFailed() {
    return failed(SECOND_NANOS);
  }

  Commands demoted() {
    return hasGivenUp()
        ? new Commands(Command.NONE, failures, GIVEN_UP_NANOS, /* undemoted= */ false)
        : IDLE;
  }

  Commands demotionFailed() {
    return new Commands(Command.NONE, failures, DEMOTION_PAUSE_NANOS, /* undemoted= */ true);
  }
}
