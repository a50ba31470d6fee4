package dev.starling.membership.jgroups.peers;

import dev.starling.membership.MemberId;
import java.util.HashMap;
import java.util.Map;
import org.jgroups.Address;
import org.jgroups.View;

/**
 * Detects that the other members have moved to a new view without this speaker. Heartbeats still
 * pass both ways, so no failure detector ends the old view, and no member starts a merge if the old
 * view's creator is gone.
 */
public final class ExclusionDetector {
  /**
   * How long an exclusion must last before this speaker leaves its view. A merge usually ends it in
   * a fraction of that time.
   */
  private static final long LASTS_NANOS = 2_000_000_000;

  /** How long a hello counts. With a hundred absent hosts, each gets one every 2.5 s. */
  private static final long COUNTS_NANOS = 5_000_000_000L;

  private final Map<Long, Long> heardNanos = new HashMap<>();
  private long sinceNanos;

  /** Forgets the hellos that were received in the previous view. */
  public synchronized void viewInstalled() {
    heardNanos.clear();
  }

  /** Records a hello from another view, and returns whether to leave {@code current}. */
  public boolean heard(Address sender, View current, long now) {
    return JGroupsAddresses.member(sender)
        .map(MemberId::node)
        .filter(NeighbourRefresh.nodes(current)::contains)
        .filter(node -> heard(node, current.size() - 1, now))
        .isPresent();
  }

  /**
   * Records a hello from {@code node}, which is in this speaker's view. A speaker sends no hello to
   * a member of its own view, so the sender has excluded this speaker.
   *
   * @param others the number of other members in this speaker's view
   * @return whether to leave the view: half of the others have sent hellos, for long enough. A
   *     single member that has missed a view must not make all the others leave it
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
