package dev.starling.membership.jgroups.peers;

import java.util.HashMap;
import java.util.Map;
import org.jgroups.View;
import org.jgroups.ViewId;

/**
 * Decides when to request that a member of another group take over as its coordinator: when the
 * member replies to this speaker's hellos, and its coordinator has not for a while.
 */
public final class HandoverRequests {
  /** How long the other coordinator must be silent: longer than it takes to replace a dead one. */
  static final long WAIT_NANOS = 3_000_000_000L;

  /**
   * A view is forgotten after this long without a hello. With a hundred absent hosts, each gets a
   * hello every 2.5 s.
   */
  private static final long FORGET_NANOS = 5_000_000_000L;

  private final Map<ViewId, Wait> waits = new HashMap<>();

  private record Wait(long sinceNanos, long heardNanos) {}

  /** Records that the coordinator of {@code other} replies. */
  public synchronized void reachable(ViewId other) {
    waits.remove(other);
  }

  /**
   * Records that a member of {@code other} replies and its coordinator does not.
   *
   * @return whether to send that member the request now
   */
  public synchronized boolean unreachable(ViewId other, int otherSize, View own, long nowNanos) {
    waits.values().removeIf(wait -> nowNanos - wait.heardNanos > FORGET_NANOS);
    Wait known = waits.get(other);
    long sinceNanos = known == null ? nowNanos : known.sinceNanos;
    // The smaller group requests first, so that the groups do not both change their coordinators.
    boolean smaller =
        own.size() != otherSize
            ? own.size() < otherSize
            : own.getCreator().compareTo(other.getCreator()) > 0;
    boolean due = nowNanos - sinceNanos >= (smaller ? WAIT_NANOS : 2 * WAIT_NANOS);
    if (known != null || waits.size() < ExpectedHosts.PEERS_MAX) {
      waits.put(other, new Wait(due ? nowNanos : sinceNanos, nowNanos));
    }
    return due;
  }
}
