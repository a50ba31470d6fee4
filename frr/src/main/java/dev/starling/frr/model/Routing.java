package dev.starling.frr.model;

import dev.starling.election.Subnet;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;

/**
 * The whole state that FRR should have.
 *
 * @param routes not copied, and the same object while it does not change
 * @param med the MED of every route; 0 for none
 * @param serving whether the static BFD sessions are up
 */
public record Routing(
    Router router, SortedMap<Subnet, Set<Export>> routes, long med, boolean serving) {
  /** No session and no route. */
  public static final Routing NONE =
      new Routing(Router.NONE, Collections.emptySortedMap(), 0, false);

  public Routing {
    Ranges.check("the MED", med, 0, Ranges.UNSIGNED_32_MAX);
  }

  /** Returns the same sessions without any route. */
  public Routing withdrawn() {
    return new Routing(router, Collections.emptySortedMap(), med, false);
  }
}
