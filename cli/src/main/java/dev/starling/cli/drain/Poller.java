package dev.starling.cli.drain;

import dev.starling.cli.Failure;
import dev.starling.cli.client.SpeakerClient;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Looks at a promotion again and again, until it has ended or the {@code timeout} has passed. */
record Poller(Duration timeout, Duration pause) {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** How far a promotion is. */
  enum State {
    DONE,
    FAILED,
    PENDING
  }

  /** The result of one look, with the sentences that explain a failure or a wait. */
  record Progress(State state, List<String> causes) {
    static final Progress DONE = new Progress(State.DONE, List.of());
  }

  Poller(Duration timeout) {
    this(timeout, PAUSE);
  }

  /**
   * Returns the last progress, which is pending after a timeout. A failure counts only when two
   * looks in a row show it, because the nodes' reports arrive at different times.
   */
  Progress await(Supplier<Progress> look) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    State before = State.PENDING;
    while (true) {
      sleep();
      Progress now = lookOnce(look);
      if (now.state == State.DONE
          || (now.state == State.FAILED && before == State.FAILED)
          || System.nanoTime() - deadlineNanos >= 0) {
        return now;
      }
      before = now.state;
    }
  }

  private static Progress lookOnce(Supplier<Progress> look) {
    try {
      return look.get();
    } catch (Failure | SpeakerClient.Refused e) {
      // The request is made, and a speaker that restarts will answer again.
      return new Progress(State.PENDING, List.of(e.getMessage() + "."));
    }
  }

  private void sleep() {
    try {
      Thread.sleep(pause);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new Failure("interrupted while waiting for the change; the request stays in force");
    }
  }
}
