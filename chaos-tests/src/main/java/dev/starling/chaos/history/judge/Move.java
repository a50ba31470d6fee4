package dev.starling.chaos.history.judge;

import java.util.ArrayList;
import java.util.List;

/**
 * A request that another host served than the request before.
 *
 * @param lastServed when {@code from} had last served one
 */
public record Move(String ip, String from, String to, double lastServed, double at) {
  /** The moves of {@code ip}, in the order of time. */
  public static List<Move> of(Observations seen, String ip) {
    List<Move> moves = new ArrayList<>();
    String last = null;
    double lastServed = 0;
    for (Sample request : seen.requestsTo(ip)) {
      for (String host : request.hosts()) {
        if (last != null && !last.equals(host)) {
          moves.add(new Move(ip, last, host, lastServed, request.at()));
        }
        last = host;
        lastServed = request.at();
      }
    }
    return moves;
  }
}
