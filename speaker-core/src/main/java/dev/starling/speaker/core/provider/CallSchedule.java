package dev.starling.speaker.core.provider;

import dev.starling.speaker.core.time.Instants;

/**
 * Decides when the owner of one IP calls the provider. A call is <i>owed</i> until one that began
 * after the last cause has succeeded. A <i>refresh</i> overrides calls that no member reports.
 */
final class CallSchedule {
  private static final long SECOND_NANOS = 1_000_000_000L;

  /** A merge brings several causes within this time, and one call covers them all. */
  private static final long REPEAT_NANOS = SECOND_NANOS / 2;

  private static final long REFRESH_NANOS = 5 * SECOND_NANOS;
  private static final long PAUSE_MAX_NANOS = 60 * SECOND_NANOS;

  /** Most likely a quorum serves the IP, and each refresh takes the route from it. */
  private static final long MINORITY_REFRESH_NANOS = 600 * SECOND_NANOS;

  private String reason = "claim";
  private boolean owed = true;
  private boolean overtaken;
  private int failures;
  private int refreshes;
  private long owedNanos;
  private long quietSinceNanos;
  private long leaseNanos;
  private long refreshUntilNanos = Instants.NEVER;

  CallSchedule(long nowNanos) {
    owedNanos = nowNanos;
    quietSinceNanos = nowNanos;
    leaseNanos = nowNanos - PAUSE_MAX_NANOS;
  }

  /** Owes a call at once, without the backoff of earlier failures. */
  void startOver(String why, long nowNanos) {
    repeat(nowNanos);
    reason = why;
    owedNanos = nowNanos;
    failures = 0;
    refreshes = 0;
  }

  /** Owes a call, because another node's may have come later. A backoff stays in force. */
  void repeat(long nowNanos) {
    overtaken = true;
    if (!owed) {
      owed = true;
      reason = "repeat";
      owedNanos = nowNanos + REPEAT_NANOS;
    }
  }

  /** Like {@link #repeat}, but ends a backoff: the partition may have caused the failures. */
  void peerJoined(long nowNanos) {
    repeat(nowNanos);
    owedNanos = Instants.earlier(owedNanos, nowNanos + REPEAT_NANOS);
  }

  /** A lease that keeps lapsing on a busy host must not use up the API's rate limit. */
  void leaseReturned(long nowNanos) {
    if (nowNanos - leaseNanos >= PAUSE_MAX_NANOS) {
      repeat(nowNanos);
    } else if (refreshUntilNanos == Instants.NEVER) {
      refreshUntil(nowNanos);
    }
    leaseNanos = nowNanos;
  }

  /** Begins the refreshes with their shortest pause. */
  void expectUnseenCall(long untilNanos, long nowNanos) {
    refreshes = 0;
    quietSinceNanos = refreshUntilNanos == Instants.NEVER ? nowNanos : quietSinceNanos;
    refreshUntil(untilNanos);
  }

  /** Refreshes until a call has begun after this time. */
  void refreshUntil(long untilNanos) {
    refreshUntilNanos = untilNanos;
  }

  boolean isOwed() {
    return owed;
  }

  long dueNanos(boolean minority) {
    if (owed) {
      return owedNanos;
    }
    long pauseNanos =
        minority
            ? MINORITY_REFRESH_NANOS
            : Instants.doubled(REFRESH_NANOS, refreshes, PAUSE_MAX_NANOS);
    return refreshUntilNanos == Instants.NEVER ? Instants.NEVER : quietSinceNanos + pauseNanos;
  }

  /** Records the start of a call, and returns its reason. */
  String start(long nowNanos) {
    overtaken = false;
    refreshes += owed ? 0 : 1;
    if (Instants.hasCome(refreshUntilNanos, nowNanos)) {
      refreshUntilNanos = Instants.NEVER;
    }
    return owed ? reason : "refresh";
  }

  void ended(boolean succeeded, long nowNanos) {
    owed = overtaken || !succeeded;
    reason = succeeded ? "repeat" : "retry";
    quietSinceNanos = nowNanos;
    owedNanos =
        nowNanos
            + (succeeded
                ? REPEAT_NANOS
                : Instants.doubled(SECOND_NANOS, failures, PAUSE_MAX_NANOS));
    failures = succeeded ? 0 : failures + 1;
  }
}
