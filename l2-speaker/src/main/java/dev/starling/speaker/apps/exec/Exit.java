package dev.starling.speaker.apps.exec;

/**
 * How a run of a program ended.
 *
 * @param error the cause and the end of the output, as one line; empty after a success
 */
public record Exit(Kind kind, String error) {
  /** The ways to end. */
  public enum Kind {
    SUCCESS,
    /** The program gave an exit code other than 0. */
    EXIT_CODE,
    TIMEOUT,
    /** The program could not start, or a signal ended it. */
    ABORTED,
    /** The caller did not want it any more, so it never started. */
    WITHDRAWN
  }
}
