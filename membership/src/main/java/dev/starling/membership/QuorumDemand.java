package dev.starling.membership;

import java.util.Set;

/**
 * Makes the lease depend on a quorum lease. A speaker demands that while it owns a unique IP in a
 * cluster whose members do not all observe one another.
 *
 * @param voters the expected nodes, as {@link MemberId#node}; empty for no demand
 * @param confirmedView the sequence number of the last view that a quorum has acknowledged
 * @param inherited whether this member's observers were a quorum until now. Its valid lease then
 *     continues briefly, until heartbeats have relayed news of the other members
 */
public record QuorumDemand(Set<Long> voters, long confirmedView, boolean inherited) {
  /** The lease depends on the observers alone. */
  public static final QuorumDemand NONE = new QuorumDemand(Set.of(), 0, false);

  /** A quorum lease ends at most this many timeouts after a quorum was last seen in the view. */
  public static final int TIMEOUTS = 8;

  /** Copies the set. */
  public QuorumDemand {
    voters = Set.copyOf(voters);
  }
}
