package dev.starling.core.connections;

import dev.starling.core.ownership.Assignment;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.SortedMap;

/**
 * The outcome of the last election that the rings have followed. {@link Connections} keeps it,
 * because some of its work waits for a later step, and must still match the rules.
 *
 * @param facts what that election knew of each member, this node included
 */
record ElectedState(Assignment assignment, SortedMap<String, NodeFacts> facts) {
  static final ElectedState NONE = new ElectedState(Assignment.NONE, Collections.emptySortedMap());

  /** Whether the node is a member, and has finished starting or merging. */
  boolean isSettled(String node) {
    NodeFacts member = facts.get(node);
    return member != null && member.settled();
  }

  /** Whether the IP has an election, but no owner. An IP that only BGP announces has none. */
  boolean isVacant(ServiceIp ip) {
    return assignment.services().apply(ip) != null && !assignment.owners().containsKey(ip);
  }
}
