package dev.starling.membership.diagnose;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An observation and its time. */
public record Seen<T>(T value, long nanos) {
  /** Returns the value of {@code seen} unless it is missing or older than {@code sinceNanos}. */
  static <T> Optional<T> since(@Nullable Seen<T> seen, long sinceNanos) {
    return seen != null && seen.nanos - sinceNanos >= 0
        ? Optional.of(seen.value)
        : Optional.empty();
  }
}
