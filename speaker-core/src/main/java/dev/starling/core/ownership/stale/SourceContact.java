package dev.starling.core.ownership.stale;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.Event;
import dev.starling.core.step.time.Instants;

/**
 * This node's own contact with the source of its plan, the API server.
 *
 * <p>A node that has missed changes must yield its IPs, but a mere reconnect must move nothing. So
 * this class reports an outage to the peers only after 14 s of silence. When the source is back, a
 * node that has yielded waits 5 s for the missed changes, or it would elect by its old plan once
 * more. And it may judge its peers only after 15 s: after an outage of all, n1 would otherwise take
 * n2 for stale only because n2 reconnects later. StalePlanSimTest shows this.
 */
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
    steady = last.connected() && await(sinceNanos + RECONNECT_NANOS, nowNanos);
    if (last.connected()) {
      if (!yields || await(sinceNanos + CATCH_UP_NANOS, nowNanos)) {
        silentSeconds = 0;
      }
      return;
    }
    long heard = last.heardNanos();
    if (silentSeconds == 0
        && await((heard == NEVER ? sinceNanos : heard) + SILENCE_NANOS, nowNanos)) {
      long seconds =
          heard == NEVER ? Long.MAX_VALUE : Math.ceilDiv(nowNanos - heard, 1_000_000_000L);
      silentSeconds = (int) Math.min(seconds, SourceReport.SILENT_SECONDS_MAX);
    }
  }

  /** Returns whether the time has come, and else makes it a deadline. */
  private boolean await(long dueNanos, long nowNanos) {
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
