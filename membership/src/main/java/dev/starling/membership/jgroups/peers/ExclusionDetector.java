package dev.starling.membership.jgroups.peers;

import dev.starling.membership.MemberId;
import java.util.HashMap;
import java.util.Map;
import org.jgroups.Address;
import org.jgroups.View;

/**
 * Detects that the other members have moved to a new view without this speaker. Heartbeats still
 * pass both ways, so no failure detector ends the old view, and no member starts a merge if its
 * creator is gone.
 */
public final class ExclusionDetector {
  /** Several times what a merge takes, which is the usual way back. */
  private static final long LASTS_NANOS = 2_000_000_000;

  /** How long a hello counts: where a hundred are absent, each is greeted every 2.5 s. */
  private static final long COUNTS_NANOS = 5_000_000_000L;

  private final Map<Long, Long> heardNanos = new HashMap<>();
  private long sinceNanos;

  /** Another view is in force. */
  public synchronized void viewInstalled() {
    heardNanos.clear();
  }

  /** Whether to leave {@code current}: {@code sender} says hello from another view. */
  public boolean heard(Address sender, View current, long now) {
    return Addresses.member(sender)
        .map(MemberId::node)
        .filter(NeighbourRefresh.nodes(current)::contains)
        .filter(node -> heard(node, current.size() - 1, now))
        .isPresent();
  }

  /**
   * The speaker on {@code node}, which our view has, says hello from another view: nobody does so
   * to a member of its own.
   *
   * @param others how many our view has beside us
   * @return whether to leave that view: half of them have said so, for long enough. One that has
   *     missed a view must not scatter all who have it
   */
  synchronized boolean heard(long node, int others, long now) {
    heardNanos.values().removeIf(heard -> now - heard > COUNTS_NANOS);
    if (heardNanos.isEmpty()) {
      sinceNanos = now;
    }
    heardNanos.put(node, now);
    boolean leave = now - sinceNanos >= LASTS_NANOS && 2 * heardNanos.size() >= others;
    if (leave) {
      heardNanos.clear();
    }
    return leave;
  }
}
