package dev.starling.chaos.history.stage;

import java.time.Duration;
import java.time.Instant;

/** The clock of a history: seconds since its creation. */
public final class Stopwatch {
  private final long nanos = System.nanoTime();
  private final Instant wall = Instant.now();

  /** The present moment. */
  public double now() {
    return at(System.nanoTime());
  }

  /** The moment that {@link System#nanoTime} gave. */
  public double at(long otherNanos) {
    return (otherNanos - nanos) / 1e9;
  }

  /** The moment that the wall clock gave. */
  double atWallTime(Instant other) {
    return Duration.between(wall, other).toNanos() / 1e9;
  }

  /** The moment 0 on {@link System#nanoTime}. */
  long zeroNanos() {
    return nanos;
  }

  /** The moment 0 on the wall clock, as in the speakers' logs. */
  public Instant zero() {
    return wall;
  }
}
