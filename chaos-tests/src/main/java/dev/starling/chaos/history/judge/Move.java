package dev.starling.chaos.history.judge;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A change of an IP's owner, as {@link Observations#ownersOf} shows it.
 *
 * @param lastServed when {@code from} was last seen as the owner
 */
public record Move(String ip, String from, String to, double lastServed, double at) {
  /** The moves of {@code ip}, in the order of time. */
  public static List<Move> of(Observations seen, String ip) {
    List<Move> moves = new ArrayList<>();
    String last = null;
    double lastServed = 0;
    for (Sample sample : seen.ownersOf(ip)) {
      if (sample.hosts().isEmpty()) {
        continue;
      }
      // While two hosts answer, the IP has not left the earlier one.
      if (last == null || !sample.hosts().contains(last)) {
        String host = Collections.min(sample.hosts());
        if (last != null) {
          moves.add(new Move(ip, last, host, lastServed, sample.at()));
        }
        last = host;
      }
      lastServed = sample.at();
    }
    return moves;
  }
}
