package dev.starling.core.step;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import java.util.List;

/**
 * A component of the speaker's core. An event visits the parts that have subscribed to it. If that
 * changes a fact, the step is a <i>full</i> one: its later stages visit all parts in one fixed
 * order. Otherwise it is a <i>short</i> one, and ends there.
 *
 * <p>A part that feeds or follows the election is an {@code ElectionPart}, one that adds to the
 * description is a {@code FieldSource}, and one with probes or renewals is a {@link RoutinePart}.
 */
public interface Part {
  /**
   * Names the events that this part handles. The {@link StepContext} and the member table have
   * recorded an event before any part sees it.
   */
  default void subscribe(Subscriptions on) {}

  /** Begins a full step, and ends the waits that are over. Runs even without a plan or a view. */
  default void begin(long nowNanos) {}

  /** Updates the state that the election depends on. Runs only with a plan and a view. */
  default void derive(long nowNanos, StepEffects out) {}

  /**
   * Whether the part can do without the later stages until a fact changes or its deadline comes. A
   * part returns false while it reads the clock for a limit that is not among its deadlines. Every
   * step is then a full one.
   */
  default boolean isSteady(long nowNanos) {
    return true;
  }

  /** Returns when the part needs a step without an event, or {@link Instants#NEVER}. */
  default long deadlineNanos() {
    return Instants.NEVER;
  }

  /** Returns what an operator should repair. Called after each full step, so it must be cheap. */
  default List<Problem> problems() {
    return List.of();
  }

  /**
   * Adds the immutable record that the part of an optional feature shows in the status. Called as
   * often as {@link #problems}.
   */
  default FeatureValues addStatus(FeatureValues status) {
    return status;
  }
}
