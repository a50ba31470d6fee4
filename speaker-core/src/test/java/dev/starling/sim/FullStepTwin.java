package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.Speaker;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a short step leaves nothing undone. The twin gets the same events as a simulated
 * speaker, and runs all stages after each short step. Those stages must have no effect, and the two
 * speakers must never act differently, which would show that the stages change hidden state.
 *
 * <p>The simulated speaker itself gets no extra stages, so it runs as it does in production.
 */
final class FullStepTwin {
  /** One speaker in so many has a twin, which doubles its cost. {@code -Dtwins=1} checks all. */
  private static final int ONE_IN = Integer.getInteger("twins", 3);

  final Speaker speaker;
  private List<@Nullable Object> published = List.of();

  FullStepTwin(Speaker speaker) {
    this.speaker = speaker;
  }

  static boolean isWanted(long seed) {
    return Math.floorMod(seed, ONE_IN) == 0;
  }

  /** Repeats a step in which {@code original} had these effects. */
  void follow(
      Speaker original, Event event, long arrivedNanos, long nowNanos, List<Effect> effects) {
    long fullSteps = speaker.fullSteps();
    expect(effects, speaker.step(event, arrivedNanos, nowNanos), "the twin's step", event);
    if (speaker.fullSteps() == fullSteps) {
      expect(List.of(), speaker.runStages(nowNanos), "the skipped stages", event);
      expect(published, state(), "the state after the skipped stages", event);
    } else if (speaker.isSteady()) {
      published = state();
    }
    expect(original.nextDeadlineNanos(), speaker.nextDeadlineNanos(), "the deadline", event);
  }

  /** Returns what the daemon reads only after a full step. */
  private List<@Nullable Object> state() {
    return Arrays.asList(
        speaker.isSettled(),
        speaker.knowsOwners(),
        speaker.transientState(),
        speaker.draining(),
        speaker.takenOver(),
        speaker.mandate(),
        speaker.reserved(),
        speaker.owners(),
        speaker.diagnosis());
  }

  private static void expect(Object expected, Object found, String what, Event event) {
    if (!expected.equals(found)) {
      throw new AssertionError(
          "a short step has left something undone: %s for %s%n  expected %s%n  found    %s"
              .formatted(what, event, expected, found));
    }
  }
}
