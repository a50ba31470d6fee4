package dev.starling.speaker.cli;

import org.jetbrains.annotations.ApiStatus.Internal;

/** Ends a command with exit code 1; the message is one line: what failed, and what to do. */
@Internal
public final class Failure extends RuntimeException {
  public Failure(String message) {
    super(message);
  }
}
