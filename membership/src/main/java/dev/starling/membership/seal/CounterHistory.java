package dev.starling.membership.seal;

import java.util.ArrayDeque;
import java.util.Deque;

/** Remembers what a {@link Sealer}'s counter was at recent times. Thread-safe. */
final class CounterHistory {
  private static final long GAP_NANOS = 10_000_000L;
  private static final int SAMPLES_MAX = 256;

  private record Sample(long nanos, long counter) {}

  private final Deque<Sample> samples = new ArrayDeque<>();

  /** Call it before a frame is sealed, with the counter of the last one. */
  synchronized void record(long counter, long nowNanos) {
    if (samples.isEmpty() || nowNanos - samples.getLast().nanos >= GAP_NANOS) {
      samples.addLast(new Sample(nowNanos, counter));
      if (samples.size() > SAMPLES_MAX) {
        samples.removeFirst();
      }
    }
  }

  /** Returns a counter that no frame sealed before that time exceeds; at most {@code present}. */
  synchronized long at(long nanos, long present) {
    for (Sample each : samples) {
      if (each.nanos - nanos >= 0) {
        return each.counter;
      }
    }
    return present;
  }
}
