package dev.starling.core;

import dev.starling.election.Election;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The owners after the last election, for the code that publishes them. Immutable, so any thread
 * may read it.
 *
 * @param byIp lacks the IPs that have no owner
 * @param linkless the IPs that have no owner because no link is usable: see {@link
 *     Election#lacksLink}
 * @param wanted the plan that the owners were elected for
 * @param nodes the nodes that have a member in the view
 * @param leader whether this speaker has settled and is the oldest member whose plan is not stale
 * @param unreachable the IPs for which this node has no usable link
 */
public record Owners(
    SortedMap<ServiceIp, String> byIp,
    SortedSet<ServiceIp> linkless,
    Plan wanted,
    SortedSet<String> nodes,
    boolean leader,
    Set<ServiceIp> unreachable) {
  /** Copies the nodes. The collections of IPs are shared, and must not be modified. */
  public Owners {
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
  }
}
