package dev.starling.core.announce.provider;

import dev.starling.core.step.time.Instants;

/**
 * Decides when the owner of one IP calls the provider. Providers limit the number of calls, so an
 * owner whose route is certain makes none.
 *
 * <p>A claim, a changed command or another node's call is a <i>cause</i>. A call is <i>owed</i>
 * until one that began after the last cause has succeeded. After a failure the pauses double from 1
 * s.
 *
 * <p>A <i>refresh</i> overrides the calls that no member reports. Suppose that n1 owns the IP, and
 * n2 is outside the view. n2 may be dead, or it may have claimed the IP and called. n1 cannot tell,
 * so it calls again after 5 s, and then after pauses that grow fourfold. One refresh follows the
 * command's timeout, when n2's last call must have ended. A fixed short pause would use up the
 * quota that the next failover needs. See {@code
 * ProviderSimTest.anHourWithoutTheStandbyLeavesMostOfTheQuota}.
 */
final class CallSchedule {
  private static final long SECOND_NANOS = 1_000_000_000L;

  /** A merge brings several causes within this time, and one call covers them all. */
  private static final long REPEAT_NANOS = SECOND_NANOS / 2;

  private static final long REFRESH_NANOS = 5 * SECOND_NANOS;

  /** A provider may allow only 50 calls an hour, and the next failover needs some. */
  private static final long RETRY_MAX_NANOS = 120 * SECOND_NANOS;

  private static final long PAUSE_MAX_NANOS = 600 * SECOND_NANOS;

  /** The number of refreshes after which the pause is at its longest. */
  private static final int SLOWEST = 8;

  /** How many returns of a peer in quick succession each cause a call. */
  private static final int RETURNS_MAX = 3;

  private String reason = "claim";
  private boolean owed = true;

  /** Whether a cause has arrived since the last call began, so that its success is not enough. */
  private boolean overtaken;

  /** Whether a {@link #doubt} has asked for one refresh. */
  private boolean doubted;

  private boolean missesNodes;
  private int failures;
  private int refreshes;
  private long owedNanos;
  private long quietSinceNanos;
  private long doubtNanos;
  private long returnNanos;
  private int returns;
  private long refreshUntilNanos = Instants.NEVER;

  CallSchedule(long nowNanos) {
    owedNanos = nowNanos;
    quietSinceNanos = nowNanos;
    doubtNanos = nowNanos - PAUSE_MAX_NANOS;
  }

  /** Owes a call at once, without the backoff of earlier failures. */
  void startOver(String why, long nowNanos) {
    repeat(nowNanos);
    reason = why;
    owedNanos = nowNanos;
    failures = 0;
    refreshes = missesNodes && refreshUntilNanos == Instants.NEVER ? SLOWEST : 0;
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

  /**
   * Takes a cause that has hardly changed the route. A lease that keeps lapsing, or a peer in a
   * crash loop, must not use up the quota.
   */
  void doubt(long nowNanos) {
    if (nowNanos - doubtNanos >= PAUSE_MAX_NANOS) {
      repeat(nowNanos);
    } else {
      doubted = true;
    }
    doubtNanos = nowNanos;
  }

  /** A peer is back after a stop. Another of its speakers may have run behind a partition. */
  void peerReturned(long nowNanos) {
    if (missesNodes) {
      returns = nowNanos - returnNanos < PAUSE_MAX_NANOS ? returns + 1 : 1;
      returnNanos = nowNanos;
      if (returns <= RETURNS_MAX) {
        repeat(nowNanos);
      }
    }
    doubt(nowNanos);
  }

  /** Refreshes from the shortest pause on, until a call has begun at {@code untilNanos}. */
  void expectUnseenCall(long untilNanos, long nowNanos) {
    refreshes = 0;
    quietSinceNanos = refreshUntilNanos == Instants.NEVER ? nowNanos : quietSinceNanos;
    refreshUntilNanos = untilNanos;
  }

  /** Sets whether a node outside the view could call, which keeps the refreshes going. */
  void missNodes(boolean any, long nowNanos) {
    if (any && !missesNodes && refreshUntilNanos == Instants.NEVER) {
      refreshes = SLOWEST;
      quietSinceNanos = nowNanos;
    }
    missesNodes = any;
  }

  boolean isOwed() {
    return owed;
  }

  /** The service IPs share the provider's quota, so their number extends the longest pause. */
  long dueNanos(boolean minority, int ips) {
    if (owed) {
      return owedNanos;
    }
    if (!doubted && !missesNodes && refreshUntilNanos == Instants.NEVER) {
      return Instants.NEVER;
    }
    // Most likely a quorum serves the IP, and each refresh of a minority takes the route from it.
    long pauseNanos =
        Instants.doubled(
            REFRESH_NANOS, 2 * (minority ? SLOWEST : refreshes), ips * PAUSE_MAX_NANOS);
    return Instants.earlier(
        quietSinceNanos + pauseNanos, minority ? Instants.NEVER : refreshUntilNanos);
  }

  /** Records the start of a call, and returns its reason. */
  String start(long nowNanos) {
    overtaken = false;
    doubted = false;
    refreshes = Math.min(refreshes + (owed ? 0 : 1), SLOWEST);
    if (Instants.hasCome(refreshUntilNanos, nowNanos)) {
      refreshUntilNanos = Instants.NEVER;
    }
    return owed ? reason : "refresh";
  }

  /** {@code routed} tells that an earlier call has succeeded, so that a retry is not urgent. */
  void ended(boolean succeeded, boolean routed, long nowNanos) {
    owed = overtaken || !succeeded;
    reason = succeeded ? "repeat" : "retry";
    quietSinceNanos = nowNanos;
    owedNanos =
        nowNanos
            + (succeeded
                ? REPEAT_NANOS
                : Instants.doubled(
                    SECOND_NANOS, failures, routed ? PAUSE_MAX_NANOS : RETRY_MAX_NANOS));
    failures = succeeded ? 0 : failures + 1;
  }
}
