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
 * @param lastResortFor prefixes of the IPs that it should own only if no other node can, although
 *     it has a usable link. The sender's {@code Impairments} have the reasons
 */
public record Description(
    boolean settled,
    boolean draining,
    SortedSet<String> usableLinks,
    SortedSet<Subnet> lastResortFor) {
  /** Stands in for a description that has not arrived. */
  public static final Description UNKNOWN =
      new Description(/* settled= */ false, /* draining= */ false, new TreeSet<>());

  /** Copies the sets. */
  public Description {
    usableLinks = Collections.unmodifiableSortedSet(new TreeSet<>(usableLinks));
    lastResortFor = Collections.unmodifiableSortedSet(new TreeSet<>(lastResortFor));
  }

  /** Creates the description of a node without impairments. */
  public Description(boolean settled, boolean draining, SortedSet<String> usableLinks) {
    this(settled, draining, usableLinks, Collections.emptySortedSet());
  }

  /** Returns this description with another value of {@link #settled}. */
  public Description withSettled(boolean next) {
    return new Description(next, draining, usableLinks, lastResortFor);
  }

  /** Returns this description with another value of {@link #draining}. */
  public Description withDraining(boolean next) {
    return new Description(settled, next, usableLinks, lastResortFor);
  }
}
