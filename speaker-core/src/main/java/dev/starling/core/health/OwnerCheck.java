package dev.starling.core.health;

import dev.starling.core.step.time.Instants;
import java.time.Duration;

/**
 * The verdict of a check with {@code when: owner}. A standby cannot test an application that it
 * does not run, so it counts as healthy, except during the back-off after a failure.
 *
 * <p>Suppose that the application fails on the preferred node n1, and the IP moves to n2. If n1
 * counted as healthy as soon as it was a standby, it would take the IP back and fail again, without
 * end. So n1's check stays failing for the back-off, which doubles with each failure, up to 32
 * times its first length.
 *
 * <p>After a claim the application needs time to start. Failures therefore do not count until the
 * check has passed once, or the startup time after {@code onClaim} is over. See {@code
 * OwnerCheckTest}.
 */
public final class OwnerCheck {
  /** An application that has worked this long starts again with the shortest back-off. */
  static final Duration STABLE = Duration.ofMinutes(10);

  private static final int DOUBLINGS_MAX = 5;
  private static final CheckVerdict STARTING = new CheckVerdict(CheckVerdict.State.STARTING, 0);

  private final Thresholds thresholds;
  private final Duration startup;
  private final Duration backoff;
  private ExpectedRole tenure = ExpectedRole.NONE;
  private CheckVerdict verdict = CheckVerdict.STANDBY;
  private long startupEndNanos = Instants.NEVER;
  private long backoffEndNanos = Instants.NEVER;
  private long stableNanos = Instants.NEVER;
  private int doublings;

  public OwnerCheck(Thresholds thresholds, Duration startup, Duration backoff) {
    this.thresholds = thresholds;
    this.startup = startup;
    this.backoff = backoff;
  }

  public CheckVerdict verdict() {
    return verdict;
  }

  /**
   * Takes the node's role, on each tick and before each result. Returns whether a run may start.
   */
  public boolean follow(ExpectedRole next, long nowNanos) {
    boolean claimed = next.term() != tenure.term() || tenure.phase() == ExpectedRole.Phase.STANDBY;
    tenure = next;
    if (next.phase() == ExpectedRole.Phase.STANDBY) {
      standBy(nowNanos);
      return false;
    }
    backoffEndNanos = Instants.NEVER;
    // The last resort stays failing until it passes: otherwise each move would cause the next.
    if (claimed && verdict.state() != CheckVerdict.State.FAILING) {
      verdict = STARTING;
      startupEndNanos = Instants.NEVER;
    }
    if (next.phase() != ExpectedRole.Phase.SERVING) {
      return false;
    }
    startupEndNanos = Instants.earlier(startupEndNanos, nowNanos + startup.toNanos());
    return true;
  }

  private void standBy(long nowNanos) {
    if (verdict.state() != CheckVerdict.State.FAILING
        || Instants.hasCome(backoffEndNanos, nowNanos)) {
      verdict = CheckVerdict.STANDBY;
    } else if (backoffEndNanos == Instants.NEVER) {
      backoffEndNanos = nowNanos + (backoff.toNanos() << doublings);
      doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
    }
  }

  /**
   * Takes the result of a run.
   *
   * @param began the role at {@code startNanos}, when the run started
   * @return false if the role has changed since, so that the result says nothing
   */
  public boolean record(CheckResult result, ExpectedRole began, long startNanos) {
    if (!tenure.equals(began)) {
      return false;
    }
    CheckVerdict.State before = verdict.state();
    if (before != CheckVerdict.State.STARTING) {
      verdict = verdict.after(result, thresholds);
    } else if (result.equals(CheckResult.PASSED) || Instants.hasCome(startupEndNanos, startNanos)) {
      verdict = CheckVerdict.UNTESTED.after(result, thresholds);
    }
    if (before != CheckVerdict.State.PASSING) {
      stableNanos = startNanos + STABLE.toNanos();
    } else if (Instants.hasCome(stableNanos, startNanos)) {
      doublings = 0;
    }
    return true;
  }
}
