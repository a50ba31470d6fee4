package dev.starling.core.step;

import dev.starling.core.Event;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import java.util.List;

/**
 * A component of the speaker's core. Each event causes one step, and each stage of a step visits
 * all parts in one fixed order. A part that feeds or follows the election is an {@code
 * ElectionPart}, and one that adds to the description is a {@code FieldSource} too.
 */
public interface Part {
  /**
   * Stores what the event means for this part. The {@link StepContext} and the member table have
   * recorded it already.
   */
  default void record(Event event, long nowNanos, StepEffects out) {}

  /** Updates the state that the election depends on. Runs only with a plan and a view. */
  default void derive(long nowNanos, StepEffects out) {}

  /** Returns when the part needs a step without an event, or {@link Instants#NEVER}. */
  default long deadlineNanos() {
    return Instants.NEVER;
  }

  /** Returns what an operator should repair. Called after each step, so it must be cheap. */
  default List<Problem> problems() {
    return List.of();
  }
}
