package dev.starling.core.ownership;

import dev.starling.election.NodeFacts;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets a restarting node keep its IPs, although it has left the view and cannot win them.
 *
 * <p>Suppose that n1's speaker restarts for an upgrade. Its host goes on forwarding, so n2 only
 * answers ARP in its name, as its <i>proxy</i>. Before the election takes an IP from an owner, it
 * asks this rule whether a proxy stands in. Otherwise each restart would move n1's IPs twice. The
 * package {@code absence.restart} implements it, and RestartSimTest shows it.
 */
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
