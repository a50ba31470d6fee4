package dev.starling.membership.diagnose;

import dev.starling.membership.Peer;
import org.jspecify.annotations.Nullable;

/**
 * What the group knows of an expected peer.
 *
 * @param peer its listed name, and the address at which it is reached
 * @param role whether it is in the view, and whether heartbeats are due from it
 * @param heard the last authentic datagram from its cluster port, with the seconds by which its
 *     clock was ahead of this host's
 */
public record PeerFacts(Peer peer, Role role, @Nullable Seen<Integer> heard) {
  /** A peer's place in this speaker's view. */
  public enum Role {
    /** Not in the view. */
    ABSENT,
    /** A member that need not send anything to this speaker. */
    MEMBER,
    /** A member that exchanges heartbeats with this speaker. */
    OBSERVED
  }
}
