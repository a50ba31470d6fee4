package dev.starling.core.step;

import dev.starling.core.Event;

/**
 * Takes the handlers of a {@link Part}. An event visits only the parts that have a handler for it,
 * in the order of the parts, and each part's handlers in the order in which it has named them.
 */
public interface Subscriptions {
  /** Stores what an event means for a part. */
  @FunctionalInterface
  interface Change<E extends Event> {
    void handle(E event, long nowNanos, StepEffects out);
  }

  /** Stores what an event means for a part, and says whether that concerns the rest of the step. */
  @FunctionalInterface
  interface Report<E extends Event> {
    /** Returns whether a fact has changed that a later stage reads. In doubt, it has. */
    boolean handle(E event, long nowNanos, StepEffects out);
  }

  /** Handles a kind of event that always needs the later stages, such as a new view. */
  <E extends Event> void change(Class<E> kind, Change<E> handler);

  /** Handles a kind of event that often changes nothing, such as the reply to a routine probe. */
  <E extends Event> void report(Class<E> kind, Report<E> handler);
}
