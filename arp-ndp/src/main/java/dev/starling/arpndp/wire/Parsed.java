package dev.starling.arpndp.wire;

/** A parse result: a valid message, or the reason why the frame is malformed. */
public sealed interface Parsed<T> {
  record Ok<T>(T value) implements Parsed<T> {}

  record Bad<T>(Malformed reason) implements Parsed<T> {}
}
