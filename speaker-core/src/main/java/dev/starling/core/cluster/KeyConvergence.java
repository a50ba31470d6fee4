package dev.starling.core.cluster;

import dev.starling.membership.MembershipStatus;

/**
 * Decides whether a rotation of the cluster's key is complete, so that the next one may start.
 *
 * <p>Speakers encrypt their messages with a shared key, which an automatic rotation replaces.
 * Suppose that n3 is cut off during one rotation, and a second one follows at once. n3 may then
 * have no key in common with n1 and n2, and cannot rejoin them. So the daemon asks this class
 * before it rotates again. A node that has been silent for an hour no longer counts, or one dead
 * node would stop all rotations. See {@code KeyConvergenceTest}.
 */
public final class KeyConvergence {
  private static final long LONG_GONE_MILLIS = 3_600_000;

  private KeyConvergence() {}

  /**
   * Whether every member has this speaker's newest key as its newest, and every expected speaker is
   * a member or has been silent for an hour. A speaker that is cut off for a while must not miss
   * two keys. For a speaker that was never heard, the hour starts when it is first expected.
   */
  public static boolean isComplete(MembershipStatus status) {
    boolean allHaveNewest =
        status.keys().stream()
            .filter(MembershipStatus.Key::newest)
            .allMatch(key -> key.laggards().isEmpty());
    return allHaveNewest
        && status.peers().stream()
            .filter(MembershipStatus.PeerState::expected)
            .allMatch(peer -> peer.member() || isLongGone(peer));
  }

  private static boolean isLongGone(MembershipStatus.PeerState peer) {
    boolean heard = peer.lastHeardMillis() != MembershipStatus.NEVER;
    return (heard ? peer.lastHeardMillis() : peer.expectedMillis()) >= LONG_GONE_MILLIS;
  }
}
