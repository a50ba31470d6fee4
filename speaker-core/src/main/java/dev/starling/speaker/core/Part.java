package dev.starling.speaker.core;

import dev.starling.speaker.core.ownership.Advertiser;
import dev.starling.speaker.core.time.Instants;
import java.util.function.LongSupplier;

/** What one part of a {@link Speaker} contributes to each step. */
record Part(LongSupplier deadline, Handler handler, Stage stage) {
  /** A part that needs no step without an event. */
  static final Part UNTIMED = new Part(() -> Instants.NEVER, (_, _, _) -> {}, (_, _) -> {});

  /** Records an event. */
  interface Handler {
    void handle(Event event, long nowNanos, StepEffects out);
  }

  /** Derives state after all parts have recorded the event. Runs only with a plan and a view. */
  interface Stage {
    void advance(long nowNanos, StepEffects out);
  }

  /** Returns a part that needs a step at {@code deadline}. */
  static Part due(LongSupplier deadline) {
    return new Part(deadline, UNTIMED.handler, UNTIMED.stage);
  }

  static Part of(Advertiser advertiser) {
    return due(advertiser::deadlineNanos).handles(advertiser::handle);
  }

  Part handles(Handler events) {
    return new Part(deadline, events, stage);
  }

  Part advances(Stage derivation) {
    return new Part(deadline, handler, derivation);
  }
}
