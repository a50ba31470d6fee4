package dev.starling.frr.model;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * To whom a prefix is announced, and with which attributes. Where several exports of one prefix
 * name a peer, that peer gets all their communities and the highest local preference.
 *
 * @param peers names of neighbors, of which unknown ones are ignored; empty for all
 * @param localPref it reaches iBGP peers only
 */
public record Export(
    SortedSet<String> peers, SortedSet<Community> communities, @Nullable Long localPref) {
  /** The most communities of one export. */
  public static final int COMMUNITIES_MAX = 63;

  /** To every peer, without attributes. */
  public static final Export PLAIN = new Export(new TreeSet<>(), new TreeSet<>(), null);

  public Export {
    peers = Collections.unmodifiableSortedSet(new TreeSet<>(peers));
    communities = Collections.unmodifiableSortedSet(new TreeSet<>(communities));
    NumberRanges.check("the number of communities", communities.size(), 0, COMMUNITIES_MAX);
    if (localPref != null) {
      NumberRanges.check("the local preference", localPref, 0, NumberRanges.UNSIGNED_32_MAX);
    }
  }

  /** Whether a prefix of this family goes to the neighbor. */
  public boolean reaches(Neighbor neighbor, boolean ipv6) {
    return neighbor.carries(ipv6) && (peers.isEmpty() || peers.contains(neighbor.name()));
  }
}
