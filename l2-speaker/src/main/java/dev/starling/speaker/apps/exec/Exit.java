package dev.starling.speaker.apps.exec;

import dev.starling.core.health.PrivateText;

/**
 * How a run of a program ended.
 *
 * @param error the cause and the end of the output, as one line; empty after a success
 * @param code the exit code for {@link Kind#EXIT_CODE}, else 0
 */
public record Exit(Kind kind, PrivateText error, int code) {
  public Exit(Kind kind, PrivateText error) {
    this(kind, error, 0);
  }

  /** An exit whose {@code error} quotes neither the program's arguments nor its output. */
  public Exit(Kind kind, String error) {
    this(kind, PrivateText.plain(error));
  }

  public boolean isFailure() {
    return kind != Kind.SUCCESS && kind != Kind.WITHDRAWN;
  }

  /** The ways to end. */
  public enum Kind {
    SUCCESS,
    /** The program gave an exit code other than 0. */
    EXIT_CODE,
    TIMEOUT,
    /** The program cannot run, or a signal ended it. */
    ABORTED,
    /** The host lacked a resource to start the program, so another attempt may succeed. */
    STARVED,
    /** The caller did not want it any more, so it never started. */
    WITHDRAWN
  }
}
