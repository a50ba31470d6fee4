package dev.starling.speaker.core.cluster;

import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.List;

/** Derives the {@link QuorumStatus} from the current view, its age and the way it came about. */
public final class QuorumTracker {
  /**
   * How long the members of a majority may take to speak before the segment is asked. A view made
   * during a split may long have members that are out of reach, and another view their IPs.
   */
  private static final long SPEAK_NANOS = 100_000_000L;

  private final MemberTable members;
  private final LocalMemberState own;
  private final IsolationDetector isolation;
  private final MergeHoldDown holdDown;
  private final long keepNanos;
  private int expected;
  private long viewNanos;
  private boolean viewIsTrusted;
  private boolean viewHadMajority;

  public QuorumTracker(
      MemberTable members,
      LocalMemberState own,
      IsolationDetector isolation,
      MergeHoldDown holdDown,
      long leaseNanos) {
    this.members = members;
    this.own = own;
    this.isolation = isolation;
    this.holdDown = holdDown;
    // Half of a lease: any other side that reaches a quorum waits for a whole one.
    keepNanos = Math.min(SPEAK_NANOS, leaseNanos / 2);
  }

  /** Sets the number of nodes that the plan expects. */
  public void expect(int nodes) {
    expected = nodes;
  }

  /** Whether the view has more than half of the expected nodes. */
  public boolean isMajority(View view) {
    return isMajority(view.members());
  }

  /** Whether this speaker's side of a merge has more than half of the expected nodes. */
  public boolean bringsMajority(View merged) {
    return merged.subgroups().stream()
        .filter(group -> group.stream().anyMatch(members::isSelf))
        .anyMatch(this::isMajority);
  }

  private boolean isMajority(List<MemberId> group) {
    return 2 * group.stream().filter(it -> members.nodeOf(it) != null).count() > expected;
  }

  /** Handles a view before the member table does; {@code kept} excuses a lapsed lease. */
  public void beforeView(View view, boolean kept, long nowNanos) {
    viewHadMajority = (kept || isolation.permitHeld()) && at(nowNanos).majority();
    viewIsTrusted =
        isolation.permitHeld() && (!view.isMerge() || (viewHadMajority && bringsMajority(view)));
    viewNanos = nowNanos;
  }

  /** Returns when the current view was installed. */
  public long viewNanos() {
    return viewNanos;
  }

  /** Returns until when an owner may keep its unique IPs without a confirmed quorum. */
  public long keepUntilNanos() {
    return viewNanos + keepNanos;
  }

  /** Returns until when a quorum is assumed while descriptions are on their way. */
  public long assumeUntilNanos() {
    return viewNanos + SPEAK_NANOS;
  }

  public QuorumStatus at(long nowNanos) {
    long ageNanos = nowNanos - viewNanos;
    return new QuorumStatus(
        members.expectedMembers(),
        members.confirmedMembers(),
        expected,
        isolation.mayClaimAlone(),
        holdDown.isSilent(nowNanos),
        viewIsTrusted && ageNanos < keepNanos,
        (viewIsTrusted || viewHadMajority) && ageNanos < SPEAK_NANOS,
        own.isUnheard());
  }
}
