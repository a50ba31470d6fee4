package dev.starling.core.health;

/**
 * The result of one run of a health check.
 *
 * @param error why the run failed; empty if it passed
 */
public record CheckResult(Kind kind, PrivateText error) {
  /** A run that passed. */
  public static final CheckResult PASSED = new CheckResult(Kind.PASSED, PrivateText.NONE);

  /** A run of a role check on a replica. */
  public static final CheckResult REPLICA = new CheckResult(Kind.REPLICA, PrivateText.NONE);

  /** What a result says about the application. */
  public enum Kind {
    PASSED,
    /** A failure that load may cause, such as a timeout. */
    FAILED,
    /** A failure that load does not cause: a refused connection, or an exit code. */
    DOWN,
    /** The application has answered a role check: it is not the primary. */
    REPLICA
  }

  /** Returns a result of the kind {@link Kind#FAILED}. */
  public static CheckResult failed(String error) {
    return failed(PrivateText.plain(error));
  }

  /** Like {@link #failed(String)}, for an error that quotes a program or a server. */
  public static CheckResult failed(PrivateText error) {
    return new CheckResult(Kind.FAILED, error);
  }

  /** Returns a result of the kind {@link Kind#DOWN}. */
  public static CheckResult down(String error) {
    return new CheckResult(Kind.DOWN, PrivateText.plain(error));
  }
}
