package dev.starling.core.cluster;

import dev.starling.membership.MemberId;

/**
 * This speaker's membership state, as one argument for the parts of the core. Most parts read it,
 * and a few update it. It has no rules of its own; {@link #start} builds the pieces so that they
 * share one member table.
 *
 * @param members the view, and what the peers have declared
 * @param own what this speaker declares
 * @param exchange sends and receives those declarations
 * @param settling whether this speaker knows enough to claim IPs
 * @param drain whether it hands its IPs over
 * @param isolation whether it is cut off, if it is alone
 */
public record LocalNode(
    MemberTable members,
    LocalMemberState own,
    DescriptionExchange exchange,
    Settling settling,
    DrainState drain,
    IsolationDetector isolation) {

  /** Returns the state of a speaker that has no view yet. */
  public static LocalNode start(MemberId self, String node, long settleNanos) {
    var members = new MemberTable(self, node);
    var own = new LocalMemberState();
    return new LocalNode(
        members,
        own,
        new DescriptionExchange(self, members, own),
        new Settling(settleNanos),
        new DrainState(),
        new IsolationDetector());
  }

  /** Whether this speaker has settled, and has described itself so. */
  public boolean isCandidate() {
    return settling.isSettled() && own.wanted().settled();
  }
}
