package dev.starling.core.ownership;

import dev.starling.election.NodeFacts;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Lets a restarting node keep its IPs, although it has left the view and cannot win them. */
public interface ProxyRule {
  /**
   * Returns the node that answers in the name of {@code owner}, or null if the IP moves. Changes no
   * state.
   *
   * @param winner null if there is no candidate
   */
  @Nullable String proxyFor(
      IpRanking ranking, String owner, @Nullable String winner, SortedMap<String, NodeFacts> facts);

  /** Returns a counter that grows whenever {@link #proxyFor} may give another result. */
  long revision();
}
