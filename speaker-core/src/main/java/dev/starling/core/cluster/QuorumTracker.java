package dev.starling.core.cluster;

import dev.starling.core.Event;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.View;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link QuorumStatus} from the current view, its age and the way it came about.
 *
 * <p>The size of a view does not prove a quorum. During a partition n1 may install a view that
 * lists n2, while n2 is in another view with n3. If both counted their lists, both would claim a
 * unique IP. So a member counts only once it has <i>confirmed</i> the view, by sending its
 * description in it.
 *
 * <p>That alone would take the quorum away for a moment at each change of the view, so owners would
 * release their unique IPs, and each failover would begin with probes. A speaker that had its lease
 * therefore trusts a new view for up to 0.1 s. That is too short for another side to claim a unique
 * IP. {@code ClusterSimTest} checks these guarantees in random histories.
 *
 * <p>The class also applies {@code starling promote}, by which the operator takes the missing nodes
 * out of the count, and runs the {@link MergeHoldDown}.
 */
public final class QuorumTracker implements Part {
  /**
   * How long a new view may count as a quorum without its members' descriptions. A view that forms
   * during a partition may list unreachable members, whose IPs another view serves.
   */
  private static final long ASSUME_NANOS = 100_000_000L;

  private final StepContext step;
  private final MemberTable members;
  private final LocalMemberState own;
  private final IsolationDetector isolation;
  private final MergeHoldDown holdDown = new MergeHoldDown();
  private final long keepNanos;

  /** Whether this speaker had its lease at the last view and, in a merge, came from a quorum. */
  private boolean viewIsTrusted;

  private boolean hadQuorum;

  /**
   * The nodes that count for no quorum, on the operator's word, until they or enough others join.
   */
  private final Set<String> dismissed = new TreeSet<>();

  /** The most members that have confirmed a view. */
  private record Peak(@Nullable View view, Set<String> expected, int confirmed) {}

  private Peak peak = new Peak(null, Set.of(), 0);
  private long peakEndNanos = Instants.NEVER;

  public QuorumTracker(StepContext step, LocalNode local) {
    this.step = step;
    members = local.members();
    own = local.own();
    isolation = local.isolation();
    // Keep unique IPs in an unacknowledged view for at most half a lease. Another side that reaches
    // a quorum waits a whole lease before it claims them.
    keepNanos = Math.min(ASSUME_NANOS, step.leaseNanos() / 2);
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (_, _, _) -> reviewDismissed());
    on.change(Event.ViewInstalled.class, (it, _, _) -> viewInstalled(it.view()));
    on.change(Event.OutsiderHeard.class, (it, now, _) -> outsiderHeard(it.outsider(), now));
    on.change(Event.MissingNodesDismissed.class, (_, _, _) -> dismissMissing());
  }

  private void viewInstalled(View view) {
    hadQuorum = step.viewChange().hadQuorum();
    viewIsTrusted = step.hasLease() && (!view.isMerge() || (hadQuorum && bringsQuorum(view)));
    holdDown.viewInstalled();
    reviewDismissed();
  }

  private void outsiderHeard(Membership.Outsider outsider, long nowNanos) {
    if (members.mayMerge(outsider)) {
      holdDown.outsiderHeard(
          outsider, step.viewChange().view(), at(nowNanos).hasQuorum(), nowNanos);
    }
  }

  private void dismissMissing() {
    dismissed.addAll(step.expected());
    reviewDismissed();
  }

  private void reviewDismissed() {
    if (!dismissed.isEmpty()) {
      dismissed.retainAll(isQuorum(members.members()) ? Set.of() : step.expected());
      dismissed.remove(step.node());
      members.names(members.members()).forEach(dismissed::remove);
    }
  }

  /** The status of a new view changes with its age. */
  @Override
  public boolean isSteady(long nowNanos) {
    return step.isViewOld(nowNanos) && nowNanos - step.viewNanos() >= ASSUME_NANOS;
  }

  @Override
  public List<Problem> problems() {
    return dismissed.isEmpty()
        ? List.of()
        : List.of(
            ProblemCode.QUORUM_FORCED.of(
                "After `starling promote`, this node acts as a quorum without %s."
                    .formatted(String.join(", ", dismissed)),
                "Start those nodes only when they can reach this one. That ends the exception."));
  }

  @Override
  public void derive(long nowNanos, StepEffects out) {
    holdDown.update(nowNanos);
    int confirmed = members.confirmedMembers();
    if (confirmed(nowNanos) == confirmed) {
      peak = new Peak(members.view(), step.expected(), confirmed);
      peakEndNanos = Instants.NEVER;
    } else {
      peakEndNanos = Instants.earlier(peakEndNanos, nowNanos + keepNanos);
    }
  }

  /**
   * Returns how many members count as having confirmed the view. The peers' descriptions for the
   * next view may overtake that view. Their confirmations of this one count a little longer, as if
   * the descriptions were still on their way.
   */
  private int confirmed(long nowNanos) {
    int confirmed = members.confirmedMembers();
    boolean overtaken =
        confirmed < peak.confirmed
            && !Instants.hasCome(peakEndNanos, nowNanos)
            && Objects.equals(peak.view, members.view())
            && peak.expected.equals(step.expected());
    return overtaken ? peak.confirmed : confirmed;
  }

  @Override
  public long deadlineNanos() {
    return Instants.earlier(holdDown.deadlineNanos(), peakEndNanos);
  }

  /** Whether the view has more than half of the expected nodes. */
  public boolean isQuorum(View view) {
    return isQuorum(view.members());
  }

  /** Whether this speaker's side of a merge has more than half of the expected nodes. */
  public boolean bringsQuorum(View merged) {
    return merged.subgroups().stream()
        .filter(group -> group.stream().anyMatch(members::isSelf))
        .anyMatch(this::isQuorum);
  }

  private boolean isQuorum(List<MemberId> group) {
    long known = group.stream().filter(it -> members.nodeOf(it) != null).count();
    return 2 * known > step.expected().size();
  }

  /** Returns when {@code status} next changes the election without an event, or NEVER. */
  public long expiryNanos(QuorumStatus status) {
    return Instants.earlier(
        status.keeps(/* unique= */ true) ? step.viewNanos() + keepNanos : Instants.NEVER,
        status.mustProbeSoon() ? step.viewNanos() + ASSUME_NANOS : Instants.NEVER);
  }

  public QuorumStatus at(long nowNanos) {
    long ageNanos = nowNanos - step.viewNanos();
    return new QuorumStatus(
        members.expectedMembers(),
        confirmed(nowNanos),
        step.expected().size() - dismissed.size(),
        isolation.mayClaimAlone(),
        holdDown.isActive(nowNanos),
        viewIsTrusted && ageNanos < keepNanos,
        (viewIsTrusted || hadQuorum) && ageNanos < ASSUME_NANOS,
        own.isAckOverdue());
  }
}
