package dev.starling.core.health;

import dev.starling.core.step.time.Instants;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides which message a webhook gets next. Each webhook gets its messages in order, and one that
 * fails delays no other. The caller makes one call at a time.
 *
 * @param <T> a message
 */
public final class WebhookQueue<T> {
  /** A message that fails at this age is given up. */
  static final long AGE_MAX_NANOS = 600_000_000_000L;

  /** The most messages that wait for one webhook. */
  static final int WAITING_MAX = 1_024;

  private static final long FIRST_PAUSE_NANOS = 1_000_000_000L;
  private static final long PAUSE_MAX_NANOS = 60_000_000_000L;

  /** One message for one webhook. */
  public record Call<T>(String webhook, T message, long addedNanos) {}

  private static final class Line<T> {
    final Deque<Call<T>> waiting = new ArrayDeque<>();
    int failures;
    long dueNanos;

    Line(long nowNanos) {
      dueNanos = nowNanos;
    }
  }

  private final Map<String, Line<T>> lines = new LinkedHashMap<>();
  private boolean stopping;

  /** Adds a message, and returns the oldest one if that had to make room. */
  public @Nullable T add(String webhook, T message, long nowNanos) {
    Line<T> line = lines.computeIfAbsent(webhook, _ -> new Line<>(nowNanos));
    line.waiting.add(new Call<>(webhook, message, nowNanos));
    return line.waiting.size() > WAITING_MAX ? line.waiting.remove().message : null;
  }

  /** Takes the call that has been due for longest; null if none is due. */
  public @Nullable Call<T> poll(long nowNanos) {
    long dueNanos = deadlineNanos();
    if (stopping || Instants.hasCome(dueNanos, nowNanos)) {
      for (Line<T> line : lines.values()) {
        if (line.dueNanos == dueNanos) {
          return line.waiting.remove();
        }
      }
    }
    return null;
  }

  /** Records the end of a call, and returns whether it will be repeated. */
  public boolean ended(Call<T> call, boolean delivered, long nowNanos) {
    Line<T> line = Objects.requireNonNull(lines.get(call.webhook));
    boolean repeats =
        !delivered
            && !stopping
            && nowNanos - call.addedNanos < AGE_MAX_NANOS
            && line.waiting.size() < WAITING_MAX;
    line.dueNanos = nowNanos;
    if (repeats) {
      line.waiting.addFirst(call);
      line.dueNanos += Instants.doubled(FIRST_PAUSE_NANOS, line.failures++, PAUSE_MAX_NANOS);
    } else if (line.waiting.isEmpty()) {
      lines.remove(call.webhook);
    } else if (delivered) {
      line.failures = 0;
    }
    return repeats;
  }

  /** Gives each message one last call, without a pause. */
  public void stop() {
    stopping = true;
  }

  /** Whether no message waits, and no call is under way. */
  public boolean isEmpty() {
    return lines.isEmpty();
  }

  /** Returns when the next call is due. */
  public long deadlineNanos() {
    return lines.values().stream()
        .mapToLong(line -> line.dueNanos)
        .reduce(Instants.NEVER, Instants::earlier);
  }
}
