package dev.starling.kube.write.rules;

import dev.starling.core.step.time.Instants;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a speaker writes the cluster key into a Secret that has none.
 *
 * <p>n1, n2 and n3 start together, and all find the Secret empty. They cannot elect a writer,
 * because they need the key to talk to one another. So each writes a random key, on the condition
 * that the Secret still has the resource version at which it was empty. At most one write succeeds,
 * and a repeated write is harmless. Without the condition, n2 could overwrite the key with which n1
 * has already started, or one that an operator has just supplied.
 *
 * <p>The outcome of a write only sets the time of the next one. Every speaker, also the one whose
 * write succeeded, reads the key from its watch of the Secret. {@code KeyGenerationSimTest} shows
 * the race with and without the condition.
 */
public final class KeyGeneration {
  /** The least time between two generated keys, in case a controller keeps emptying the Secret. */
  static final long REFILL_MILLIS = 10_000;

  private static final long RETRY_FIRST_MILLIS = 250;
  private static final long RETRY_MAX_MILLIS = 10_000;
  private static final long RETRY_AFTER_MAX_MILLIS = 60_000;

  private @Nullable String emptyVersion;
  private long dueNanos;
  private long refillNanos;
  private int failures;
  private @Nullable String fault;

  /** Creates the state of a speaker that has not read the Secret. */
  public KeyGeneration(long nowNanos) {
    dueNanos = nowNanos;
    refillNanos = nowNanos;
  }

  /** Records that the Secret exists at {@code version} and has no key. */
  public void empty(String version, long nowNanos) {
    if (version.isEmpty()) {
      // Write nothing: the API server would apply a patch with an empty version unconditionally.
      emptyVersion = null;
    } else if (!version.equals(emptyVersion)) {
      emptyVersion = version;
      dueNanos = Instants.later(nowNanos, refillNanos);
    }
  }

  /** Records that the Secret has a key, even a malformed one. */
  public void filled(long nowNanos) {
    if (emptyVersion != null) {
      refillNanos = Instants.after(nowNanos, REFILL_MILLIS);
    }
    missing();
  }

  /** Records that the Secret does not exist. */
  public void missing() {
    emptyVersion = null;
    failures = 0;
    fault = null;
  }

  /** Returns the resource version for a conditional write of a key if one is due, or null. */
  public @Nullable String dueVersion(long nowNanos) {
    return Instants.hasCome(deadlineNanos(), nowNanos) ? emptyVersion : null;
  }

  /** Returns when the next write is due, or {@link Instants#NEVER}. */
  public long deadlineNanos() {
    return emptyVersion == null ? Instants.NEVER : dueNanos;
  }

  /** Records the outcome of the write on {@code version}. */
  public void answered(String version, WriteOutcome outcome, long nowNanos) {
    if (!version.equals(emptyVersion)) {
      return;
    }
    fault = faultOf(outcome);
    // After a success or a conflict, wait long: the watch is about to show a newer version.
    long pause =
        fault == null
            ? RETRY_MAX_MILLIS
            : Instants.doubled(RETRY_FIRST_MILLIS, failures++, RETRY_MAX_MILLIS);
    if (outcome instanceof WriteOutcome.Throttled(long retryAfter, _)) {
      pause = Math.clamp(retryAfter, pause, RETRY_AFTER_MAX_MILLIS);
    }
    dueNanos = Instants.after(nowNanos, pause);
  }

  /** Returns why the last write failed, while the Secret is still empty; otherwise null. */
  public @Nullable String fault() {
    return fault;
  }

  private static @Nullable String faultOf(WriteOutcome outcome) {
    return switch (outcome) {
      case WriteOutcome.Written _, WriteOutcome.Conflicted _, WriteOutcome.Deleted _ -> null;
      case WriteOutcome.Forbidden(String rule) -> "the speaker lacks the right to " + rule;
      case WriteOutcome.Unreachable(String why) -> why;
      case WriteOutcome.Throttled(_, String why) -> why;
      case WriteOutcome.NotServed(String why) -> why;
      case WriteOutcome.Refused(String why) -> why;
    };
  }
}
