package dev.starling.speaker.apps.health;

import dev.starling.core.health.CheckResult;
import dev.starling.core.health.CheckVerdict;
import dev.starling.core.health.Penalty;
import dev.starling.core.health.PrivateText;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.status.node.ApplicationStatus;

/**
 * What the runs of a check have shown.
 *
 * @param sinceNanos when the verdict's state last changed
 * @param tookNanos the duration of the last run
 * @param lastError the error of the last failed run; it stays after a pass
 */
public record CheckState(
    CheckVerdict verdict,
    long sinceNanos,
    long passes,
    long failures,
    long tookNanos,
    PrivateText lastError,
    long lastErrorNanos) {

  static CheckState untested(long nowNanos) {
    return new CheckState(CheckVerdict.UNTESTED, nowNanos, 0, 0, 0, PrivateText.NONE, 0);
  }

  CheckState with(CheckVerdict next, long nowNanos) {
    long since = next.state() == verdict.state() ? sinceNanos : nowNanos;
    return new CheckState(next, since, passes, failures, tookNanos, lastError, lastErrorNanos);
  }

  /** Returns this state for the status. */
  public ApplicationStatus.Check report(
      String service, String name, Penalty penalty, boolean role, long nowNanos) {
    return new ApplicationStatus.Check(
        service,
        name,
        word(role),
        verdict.state().isGood() || verdict.state() == CheckVerdict.State.REPLICA,
        role ? roleOf(verdict.state()) : "",
        (nowNanos - sinceNanos) / 1_000_000,
        penalty.health() == ServiceHealth.EXCLUDED ? "exclude" : "demote",
        penalty.points(),
        passes,
        failures,
        tookNanos / 1_000_000,
        tookNanos,
        lastError,
        failures == 0 ? -1 : (nowNanos - lastErrorNanos) / 1_000_000);
  }

  /** Returns this state of a check with {@code when: standby}, whose failure is no fault. */
  ApplicationStatus.Check reportStandby(String service, String name, long nowNanos) {
    boolean fails = verdict.state().isPenalized();
    return new ApplicationStatus.Check(
        service,
        name,
        fails ? ApplicationStatus.NO_STANDBY : verdict.state().word(),
        true,
        "",
        (nowNanos - sinceNanos) / 1_000_000,
        "none",
        Penalty.NONE.points(),
        passes,
        failures,
        tookNanos / 1_000_000,
        tookNanos,
        lastError,
        failures == 0 ? -1 : (nowNanos - lastErrorNanos) / 1_000_000);
  }

  /** Returns the state in the status and the log. Only a {@code role} check finds a replica. */
  String word(boolean role) {
    return verdict.state() == CheckVerdict.State.REPLICA && !role
        ? ApplicationStatus.UNSELECTED
        : verdict.state().word();
  }

  private static String roleOf(CheckVerdict.State state) {
    return switch (state) {
      case PASSING -> ApplicationStatus.PRIMARY;
      case REPLICA -> ApplicationStatus.REPLICA;
      default -> ApplicationStatus.UNKNOWN_ROLE;
    };
  }

  /** Counts a run, which has led to the verdict {@code next}. */
  CheckState after(CheckResult result, CheckVerdict next, long startNanos, long nowNanos) {
    long since = with(next, nowNanos).sinceNanos;
    long took = nowNanos - startNanos;
    return result.kind() == CheckResult.Kind.PASSED || result.kind() == CheckResult.Kind.REPLICA
        ? new CheckState(next, since, passes + 1, failures, took, lastError, lastErrorNanos)
        : new CheckState(next, since, passes, failures + 1, took, result.error(), nowNanos);
  }
}
