package dev.starling.election;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What the election knows of one node. Every speaker must hold the same facts for the same view, or
 * they elect differently.
 *
 * @param node its name
 * @param member whether its speaker is in the view
 * @param settled whether its speaker has settled
 * @param draining whether its speaker hands over, in order to leave
 * @param usableLinks the names of its links on which it could answer
 * @param lastResortFor prefixes of the IPs that it should own only if no other node can: it is cut
 *     off from their subnet, lacks their card, or fails their link check
 * @param voteOnly whether it only counts for the quorum. Such a node also has no usable link, so a
 *     speaker that does not know of voters elects the same owners
 */
public record NodeFacts(
    String node,
    boolean member,
    boolean settled,
    boolean draining,
    SortedSet<String> usableLinks,
    SortedSet<Subnet> lastResortFor,
    boolean voteOnly) {
  /** The facts of a node that may own IPs. */
  public NodeFacts(
      String node,
      boolean member,
      boolean settled,
      boolean draining,
      SortedSet<String> usableLinks,
      SortedSet<Subnet> lastResortFor) {
    this(node, member, settled, draining, usableLinks, lastResortFor, /* voteOnly= */ false);
  }

  /** Copies the sets. */
  public NodeFacts {
    usableLinks = Collections.unmodifiableSortedSet(new TreeSet<>(usableLinks));
    lastResortFor = Collections.unmodifiableSortedSet(new TreeSet<>(lastResortFor));
  }
}
