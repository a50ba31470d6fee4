package dev.starling.kube.write.rules;

import dev.starling.core.step.time.Instants;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long writes wait after the API server has failed one, and which failures are worth a
 * line in the log.
 *
 * <p><b>The server is unreachable or throttles.</b> All writes wait, twice as long after each
 * failure and up to 30 s, or as long as the server asks. The delay has jitter. Otherwise all
 * speakers would retry without a pause, or all at the same moment, against a server that is just
 * recovering.
 *
 * <p><b>A permission or a resource is missing.</b> Only that kind of write waits, so a cluster
 * without MetalLB's CRD still gets its Events. The log says so once, and only after 10 s, because
 * an API server that has just started forbids everything and serves no custom resources.
 *
 * <p>{@code RetryBackoffTest} has the cases.
 */
final class RetryBackoff {
  private static final long FIRST_WAIT_MILLIS = 250;
  private static final long WAIT_MILLIS_MAX = 30_000;
  private static final long THROTTLED_MILLIS_MAX = 300_000;
  private static final long FIRST_BLOCKED_MILLIS = 1_000;
  private static final long FORBIDDEN_MILLIS_MAX = 300_000;
  private static final long NOT_SERVED_MILLIS_MAX = 60_000;
  private static final long BLOCKED_LOG_DELAY_MILLIS = 10_000;
  private static final long REFUSAL_LOG_INTERVAL_MILLIS = 60_000;
  private static final int TIMES_MAX = 1_000;

  /**
   * A single failure is not logged, because it often only means that an idle connection was closed.
   */
  private static final int FAILURES_TO_LOG = 2;

  private final SplittableRandom random;
  private final Map<WriteKind, Long> blockedUntilNanos = new EnumMap<>(WriteKind.class);
  private final Map<WriteKind, Blocked> blocked = new EnumMap<>(WriteKind.class);
  private final Map<WriteKind, Long> refusalLoggedNanos = new EnumMap<>(WriteKind.class);
  private int failures;
  private long failingSinceNanos;
  private long pausedUntilNanos;
  private @Nullable String lastError;

  private record Blocked(long sinceNanos, int times, boolean logged) {}

  RetryBackoff(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Returns the earliest time for a write of {@code kind}, which may be in the past. */
  long readyNanos(WriteKind kind, long nowNanos) {
    long ready = blockedUntilNanos.getOrDefault(kind, nowNanos);
    return failures == 0 ? ready : Instants.later(ready, pausedUntilNanos);
  }

  /** Returns whether the last attempt found the API server unreachable or throttling. */
  boolean isFailing() {
    return failures > 0;
  }

  /** Returns the most recent error, even after later successes; null if there was none. */
  @Nullable String lastError() {
    return lastError;
  }

  /** Updates the delays from the result of an attempt, and returns the notes for the log. */
  List<WriteNote> record(Write write, WriteOutcome outcome, long nowNanos) {
    WriteKind kind = write.kind();
    List<WriteNote> notes = new ArrayList<>();
    switch (outcome) {
      case WriteOutcome.Unreachable(String why) -> fail(why, 0, nowNanos, notes);
      case WriteOutcome.Throttled(long retryAfterMillis, String why) ->
          fail(why, retryAfterMillis, nowNanos, notes);
      case WriteOutcome.Forbidden(String rule) -> {
        lastError = rule;
        WriteNote note = new WriteNote.WritesForbidden(kind, rule);
        block(kind, FORBIDDEN_MILLIS_MAX, note, nowNanos, notes);
      }
      case WriteOutcome.NotServed(String why) -> {
        lastError = why;
        WriteNote note = new WriteNote.KindNotServed(kind, why);
        block(kind, NOT_SERVED_MILLIS_MAX, note, nowNanos, notes);
      }
      case WriteOutcome.Refused(String why) -> refuse(write, why, nowNanos, notes);
      case WriteOutcome.Conflicted(String why) -> lastError = why;
      case WriteOutcome.Written _, WriteOutcome.Deleted _ -> {
        Blocked was = blocked.remove(kind);
        if (was != null && was.logged()) {
          notes.add(new WriteNote.WritesAllowed(kind));
        }
      }
    }
    boolean answered =
        !(outcome instanceof WriteOutcome.Unreachable)
            && !(outcome instanceof WriteOutcome.Throttled);
    if (answered) {
      if (failures >= FAILURES_TO_LOG) {
        long failedMillis = Instants.millisBetween(failingSinceNanos, nowNanos);
        notes.addFirst(new WriteNote.WritesWorking(failedMillis));
      }
      failures = 0;
    }
    return notes;
  }

  private void fail(String why, long retryAfterMillis, long nowNanos, List<WriteNote> notes) {
    lastError = why;
    if (failures == 0) {
      failingSinceNanos = nowNanos;
    }
    long wait = Instants.doubled(FIRST_WAIT_MILLIS, failures, WAIT_MILLIS_MAX);
    failures = Math.min(failures + 1, TIMES_MAX);
    if (failures == FAILURES_TO_LOG) {
      notes.add(new WriteNote.WritesFailing(why));
    }
    long jittered = wait - random.nextLong(wait / 2);
    long retryAfter = Math.min(retryAfterMillis, THROTTLED_MILLIS_MAX);
    pausedUntilNanos = Instants.after(nowNanos, Math.max(jittered, retryAfter));
  }

  private void block(
      WriteKind kind, long maxMillis, WriteNote note, long nowNanos, List<WriteNote> notes) {
    Blocked was = blocked.getOrDefault(kind, new Blocked(nowNanos, 0, /* logged= */ false));
    boolean logNow =
        !was.logged()
            && Instants.millisBetween(was.sinceNanos(), nowNanos) >= BLOCKED_LOG_DELAY_MILLIS;
    if (logNow) {
      notes.add(note);
    }
    long wait = Instants.doubled(FIRST_BLOCKED_MILLIS, was.times(), maxMillis);
    blockedUntilNanos.put(kind, Instants.after(nowNanos, wait));
    int times = Math.min(was.times() + 1, TIMES_MAX);
    blocked.put(kind, new Blocked(was.sinceNanos(), times, was.logged() || logNow));
  }

  private void refuse(Write write, String why, long nowNanos, List<WriteNote> notes) {
    lastError = why;
    Long logged = refusalLoggedNanos.get(write.kind());
    if (logged == null || Instants.millisBetween(logged, nowNanos) >= REFUSAL_LOG_INTERVAL_MILLIS) {
      refusalLoggedNanos.put(write.kind(), nowNanos);
      notes.add(new WriteNote.WriteRefused(write.kind(), write.key(), why));
    }
  }
}
