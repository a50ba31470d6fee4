package dev.starling.core;

import dev.starling.election.Subnet;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The state that a speaker broadcasts to its peers, and that they elect by.
 *
 * @param settled whether the speaker may own IPs
 * @param draining whether it is handing its IPs over
 * @param usableLinks the names of the links on which it could answer
 * @param lostSubnets the subnets that it is cut off from, even if other links are usable
 */
public record Description(
    boolean settled,
    boolean draining,
    SortedSet<String> usableLinks,
    SortedSet<Subnet> lostSubnets) {
  /** Stands in for a description that has not arrived. */
  public static final Description UNKNOWN = new Description(false, false, new TreeSet<>());

  /** Copies the sets. */
  public Description {
    usableLinks = Collections.unmodifiableSortedSet(new TreeSet<>(usableLinks));
    lostSubnets = Collections.unmodifiableSortedSet(new TreeSet<>(lostSubnets));
  }

  /** Creates the description of a node that has lost no subnet. */
  public Description(boolean settled, boolean draining, SortedSet<String> usableLinks) {
    this(settled, draining, usableLinks, Collections.emptySortedSet());
  }
}
