package dev.starling.membership.jgroups.peers;

import java.util.ArrayList;
import java.util.List;

/** Picks the next few items in turn, where a round cannot serve all. */
final class RoundRobin {
  private int next;

  /**
   * The next {@code count} of {@code all}, which may be others than in the round before; each once.
   */
  synchronized <T> List<T> next(List<T> all, int count) {
    List<T> served = new ArrayList<>();
    for (int i = 0; i < Math.min(count, all.size()); i++) {
      next = next < all.size() ? next : 0;
      served.add(all.get(next));
      next++;
    }
    return served;
  }
}
