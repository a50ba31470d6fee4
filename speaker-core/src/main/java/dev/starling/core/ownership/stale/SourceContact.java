package dev.starling.core.ownership.stale;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.Event;
import dev.starling.core.step.time.Instants;

/** This node's own contact with the plan source. */
final class SourceContact {
  /** A ping finds a dead connection after 13 s, and a new one may reach another server. */
  static final long SILENCE_NANOS = 14_000_000_000L;

  /** After an outage each node reconnects at its own time, within this one. */
  static final long RECONNECT_NANOS = 15_000_000_000L;

  /** For the missed changes to arrive and be planned. */
  static final long CATCH_UP_NANOS = 5_000_000_000L;

  private Event.SourceSeen last = new Event.SourceSeen(false, NEVER, NEVER);

  /** Since when the source has been connected, or has not. */
  private long sinceNanos = NEVER;

  private long deadlineNanos = NEVER;
  private int silentSeconds;
  private boolean steady;

  void seen(Event.SourceSeen seen, long nowNanos) {
    if (sinceNanos == NEVER || seen.connected() != last.connected()) {
      sinceNanos = nowNanos;
    }
    last = seen;
  }

  /** Whether the plan comes from a source that can be lost. */
  boolean exists() {
    return sinceNanos != NEVER;
  }

  void update(boolean yields, long nowNanos) {
    deadlineNanos = NEVER;
    steady = last.connected() && hasCome(sinceNanos + RECONNECT_NANOS, nowNanos);
    if (last.connected()) {
      if (!yields || hasCome(sinceNanos + CATCH_UP_NANOS, nowNanos)) {
        silentSeconds = 0;
      }
      return;
    }
    long heard = last.heardNanos();
    if (silentSeconds == 0
        && hasCome((heard == NEVER ? sinceNanos : heard) + SILENCE_NANOS, nowNanos)) {
      long seconds =
          heard == NEVER ? Long.MAX_VALUE : Math.ceilDiv(nowNanos - heard, 1_000_000_000L);
      silentSeconds = (int) Math.min(seconds, SourceReport.SILENT_SECONDS_MAX);
    }
  }

  private boolean hasCome(long dueNanos, long nowNanos) {
    boolean come = Instants.hasCome(dueNanos, nowNanos);
    deadlineNanos = come ? deadlineNanos : Instants.earlier(deadlineNanos, dueNanos);
    return come;
  }

  /** See {@link SourceReport#silentSeconds}. */
  int silentSeconds() {
    return silentSeconds;
  }

  boolean isConnected() {
    return last.connected();
  }

  /** Whether the source has been back for so long that every peer could have reconnected. */
  boolean isSteady() {
    return steady;
  }

  boolean wasHeardSince(long nanos) {
    return last.heardNanos() != NEVER && last.heardNanos() - nanos >= 0;
  }

  boolean hasChangedSince(long nanos) {
    return last.changedNanos() != NEVER && last.changedNanos() - nanos >= 0;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }
}
