package dev.starling.membership.jgroups.peers;

import java.util.HashMap;
import java.util.Map;
import org.jgroups.View;
import org.jgroups.ViewId;

/**
 * Decides when to ask a member of another group to take over as its coordinator: the member answers
 * this speaker, and its coordinator has not for a while.
 */
public final class HandoverRequests {
  /** Longer than a group takes to replace a dead coordinator. */
  static final long WAIT_NANOS = 3_000_000_000L;

  /** Where a hundred hosts are absent, each is greeted every 2.5 s. */
  private static final long FORGET_NANOS = 5_000_000_000L;

  private final Map<ViewId, Wait> waits = new HashMap<>();

  private record Wait(long sinceNanos, long heardNanos) {}

  /** The coordinator of {@code other} answers. */
  public synchronized void reachable(ViewId other) {
    waits.remove(other);
  }

  /**
   * A member of {@code other} answers and its coordinator does not.
   *
   * @return whether to ask that member now
   */
  public synchronized boolean unreachable(ViewId other, int otherSize, View own, long nowNanos) {
    waits.values().removeIf(wait -> nowNanos - wait.heardNanos > FORGET_NANOS);
    Wait known = waits.get(other);
    long sinceNanos = known == null ? nowNanos : known.sinceNanos;
    // The smaller group asks first, so that both do not change their coordinators at once.
    boolean smaller =
        own.size() != otherSize
            ? own.size() < otherSize
            : own.getCreator().compareTo(other.getCreator()) > 0;
    boolean due = nowNanos - sinceNanos >= (smaller ? WAIT_NANOS : 2 * WAIT_NANOS);
    if (known != null || waits.size() < Hosts.PEERS_MAX) {
      waits.put(other, new Wait(due ? nowNanos : sinceNanos, nowNanos));
    }
    return due;
  }
}
