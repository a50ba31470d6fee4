package dev.starling.core.absence.primary;

import dev.starling.core.step.time.Instants;

/**
 * Measures the time between two steps of the state machines that promote and demote primaries, and
 * says when the next step is due. The machines have no clock, and get only these durations.
 *
 * <p>It also ticks while they rest, because a tick that comes late is how a speaker learns that its
 * host was paused. Suppose that n1's virtual machine is suspended for a minute, and n2 is promoted
 * meanwhile. Without the late tick n1 would wake, see no time pass, and go on as the primary for
 * most of another {@code takeoverDelay}. Likewise a standby would count its own pause as the
 * primary's silence.
 */
final class StepClock {
  private static final long REST_NANOS = 500_000_000L;

  private long steppedNanos;
  private long dueNanos = Instants.NEVER;
  private boolean resting = true;

  boolean isDue(long nowNanos) {
    return Instants.hasCome(dueNanos, nowNanos);
  }

  /** Whether time alone changes nothing. */
  boolean isResting() {
    return resting;
  }

  /** Returns how long the step is overdue, which is the time in which this speaker has not run. */
  long pausedNanos(long nowNanos) {
    return isDue(nowNanos) ? nowNanos - dueNanos : 0;
  }

  /** A rest does not count, because the facts that end it did not hold during it. */
  long elapsedNanos(long nowNanos) {
    return resting ? pausedNanos(nowNanos) : nowNanos - steppedNanos;
  }

  void rest(long nowNanos) {
    resting = true;
    dueNanos = nowNanos + REST_NANOS;
  }

  void stepAgainIn(long nanos, long nowNanos) {
    resting = false;
    steppedNanos = nowNanos;
    dueNanos = nowNanos + nanos;
  }

  void stop() {
    resting = true;
    dueNanos = Instants.NEVER;
  }

  long deadlineNanos() {
    return dueNanos;
  }
}
