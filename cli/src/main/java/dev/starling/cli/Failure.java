package dev.starling.cli;

/** Ends a command with exit code 1; the message is one line: what failed, and what to do. */
public class Failure extends RuntimeException {
  public Failure(String message) {
    super(message);
  }
}
