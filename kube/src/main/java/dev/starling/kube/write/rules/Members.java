package dev.starling.kube.write.rules;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The members of the current view, which are the speakers that this one is in a group with. The
 * writer needs them to tell a dead node's status objects from a living one's, and to know whether
 * it must write what no owner is left to write.
 *
 * @param nodes the members' node names, including this node
 * @param leader whether this speaker does the cluster-wide writes and cleans up after dead nodes.
 *     The leader is the oldest member of its view, once settled. It needs no quorum, because the
 *     survivor of a pair has none; {@link Orphans} and {@link KeyRotation} tolerate two leaders.
 */
public record Members(SortedSet<String> nodes, boolean leader) {
  public Members {
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
  }
}
