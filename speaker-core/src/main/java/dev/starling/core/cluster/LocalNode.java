package dev.starling.core.cluster;

import dev.starling.membership.MemberId;

/** This speaker's membership state, which most parts of the core read and a few update. */
public record LocalNode(
    MemberTable members,
    LocalMemberState own,
    DescriptionExchange exchange,
    Settling settling,
    DrainState drain,
    IsolationDetector isolation) {

  /** Returns the state of a speaker that has no view yet. */
  public static LocalNode start(MemberId self, String node, long settleNanos, long probeGapNanos) {
    var members = new MemberTable(self, node);
    var own = new LocalMemberState();
    return new LocalNode(
        members,
        own,
        new DescriptionExchange(self, members, own),
        new Settling(settleNanos),
        new DrainState(),
        new IsolationDetector(probeGapNanos));
  }

  /** Whether this speaker has settled, and has described itself so. */
  public boolean isCandidate() {
    return settling.isSettled() && own.wanted().settled();
  }
}
