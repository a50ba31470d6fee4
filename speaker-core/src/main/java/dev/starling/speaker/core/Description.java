package dev.starling.speaker.core;

import dev.starling.election.Subnet;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * What a speaker tells the others of itself, and what they elect by.
 *
 * @param settled whether it may own IPs at all
 * @param draining whether it hands its IPs over
 * @param usableLinks the names of the links on which it could answer
 * @param lostSubnets the subnets that it is cut off from, whatever other links it has
 */
public record Description(
    boolean settled,
    boolean draining,
    SortedSet<String> usableLinks,
    SortedSet<Subnet> lostSubnets) {
  /** A speaker of which nothing is known. */
  @Internal
  public static final Description UNKNOWN = new Description(false, false, new TreeSet<>());

  /** Copies the sets. */
  public Description {
    usableLinks = Collections.unmodifiableSortedSet(new TreeSet<>(usableLinks));
    lostSubnets = Collections.unmodifiableSortedSet(new TreeSet<>(lostSubnets));
  }

  /** Of a node that has lost no subnet. */
  public Description(boolean settled, boolean draining, SortedSet<String> usableLinks) {
    this(settled, draining, usableLinks, Collections.emptySortedSet());
  }
}
