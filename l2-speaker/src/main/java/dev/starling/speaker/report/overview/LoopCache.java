package dev.starling.speaker.report.overview;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares a value that is read from the event loop among all requests. The loop is busiest in a
 * failover, when operators look. A request then gets a recent value, or else waits longer.
 */
final class LoopCache<T> {
  /** The wait for the loop while a recent value exists. */
  static final Duration SHORT_WAIT = Duration.ofMillis(500);

  /** Leaves time for the peers' reports before the page and the commands give up. */
  static final Duration LONG_WAIT = Duration.ofSeconds(3);

  private static final long RECENT_NANOS = 2_500_000_000L;

  /** After a wait in vain, the requests that have queued meanwhile share its result. */
  private static final long RETRY_NANOS = 200_000_000L;

  /** A value, and how long it needs no renewal. */
  record Reading<T>(T value, long freshNanos) {}

  /** Asks the loop. */
  interface Source<T> {
    /** Returns null if the loop does not answer within {@code wait}. */
    @Nullable Reading<T> read(@Nullable T last, Duration wait);
  }

  private record Entry<T>(@Nullable T value, long readNanos, long untilNanos) {}

  private final LongSupplier clock;
  private final Source<T> source;
  private final AtomicReference<@Nullable Entry<T>> entry = new AtomicReference<>();

  LoopCache(LongSupplier clock, Source<T> source) {
    this.clock = clock;
    this.source = source;
  }

  /** Returns null if the loop does not answer, and no recent value exists. */
  synchronized @Nullable T get() {
    Entry<T> last = entry.get();
    long began = clock.getAsLong();
    if (last != null && began - last.untilNanos() < 0) {
      return last.value();
    }
    T value = last == null ? null : last.value();
    long readNanos = last == null ? began : last.readNanos();
    boolean recent = value != null && began - readNanos < RECENT_NANOS;
    Reading<T> reading = source.read(value, recent ? SHORT_WAIT : LONG_WAIT);
    long now = clock.getAsLong();
    Entry<T> next =
        reading == null
            ? new Entry<>(recent ? value : null, readNanos, now + RETRY_NANOS)
            : new Entry<>(reading.value(), now, now + reading.freshNanos());
    // A value that was cleared during the wait must not come back.
    entry.compareAndSet(last, next);
    return next.value();
  }

  /** Has the next request ask the loop. Does not block. */
  void clear() {
    entry.set(null);
  }
}
