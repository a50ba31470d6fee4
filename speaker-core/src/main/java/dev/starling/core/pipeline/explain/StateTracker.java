package dev.starling.core.pipeline.explain;

import dev.starling.core.SpeakerState;
import dev.starling.core.cluster.DrainState;
import dev.starling.core.cluster.IsolationDetector;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.cluster.QuorumTracker;
import dev.starling.core.cluster.Settling;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.election.Plural;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Sums up what the speaker is doing in one state with a reason, and logs each change.
 *
 * <p>Several states may apply at once, as when a draining speaker has lost its lease. The first of
 * these wins: {@code DRAINING}, {@code SETTLING}, {@code LOCAL_STALL}, {@code YIELDING}, {@code
 * ISOLATED}, {@code ACTIVE}. No claim rule reads the state.
 */
public final class StateTracker implements ElectionPart {
  private final StepContext step;
  private final MemberTable members;
  private final LocalMemberState own;
  private final QuorumTracker quorums;
  private final Settling settling;
  private final DrainState drain;
  private final IsolationDetector isolation;
  private final BooleanSupplier idle;
  private final IntSupplier answeredElsewhere;
  final StateClock clock;

  /**
   * Starts in the state {@code SETTLING}.
   *
   * @param idle whether there is no IP to own, and so no link on which to probe a witness
   * @param answeredElsewhere how many IPs a host outside the view answers for
   */
  public StateTracker(
      StepContext step,
      LocalNode local,
      QuorumTracker quorums,
      BooleanSupplier idle,
      IntSupplier answeredElsewhere,
      long nowNanos) {
    this.step = step;
    this.quorums = quorums;
    this.idle = idle;
    this.answeredElsewhere = answeredElsewhere;
    members = local.members();
    own = local.own();
    settling = local.settling();
    drain = local.drain();
    isolation = local.isolation();
    clock = new StateClock(nowNanos);
  }

  public SpeakerState state() {
    return clock.state();
  }

  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    long leaseNanos = step.hasLease() ? nowNanos : step.leaseLostNanos();
    clock.permit(step.hasLease(), own.effective().settled(), leaseNanos).forEach(out::note);
    QuorumStatus quorum = quorums.at(nowNanos);
    SpeakerState next = judge(quorum);
    clock.update(next, explain(next, quorum), nowNanos).forEach(out::note);
  }

  private SpeakerState judge(QuorumStatus quorum) {
    if (drain.isDraining()) {
      return SpeakerState.DRAINING;
    }
    if (!own.effective().settled() || isolation.awaitsHelloReplies() || members.isReplaced()) {
      return SpeakerState.SETTLING;
    }
    if (!step.hasLease()) {
      return SpeakerState.LOCAL_STALL;
    }
    if (quorum.yields()) {
      return SpeakerState.YIELDING;
    }
    return quorum.isAlone() && !quorum.witnessed() && !idle.getAsBoolean()
        ? SpeakerState.ISOLATED
        : SpeakerState.ACTIVE;
  }

  private String explain(SpeakerState next, QuorumStatus quorum) {
    return switch (next) {
      case SETTLING -> whySettling();
      case ACTIVE -> quorum.hasQuorum() ? "it has a quorum" : whyWithoutQuorum();
      case YIELDING -> "it has heard another group, and joins it";
      case ISOLATED -> "alone, and the witness does not answer" + weakEvidence();
      case LOCAL_STALL -> "too few peers confirm that they hear it";
      case DRAINING -> drain.describe();
    };
  }

  private String weakEvidence() {
    return isolation.weakEvidence().links().isEmpty()
        ? ""
        : "; serving on weaker evidence: another machine answers";
  }

  private String whySettling() {
    if (members.isReplaced()) {
      return "replaced: another speaker runs under this node's name";
    }
    if (isolation.awaitsHelloReplies()) {
      return "alone, and calling the missing peers";
    }
    if (!settling.isSettled()) {
      return "waiting for the other expected speakers";
    }
    int missing = own.unacknowledged();
    return missing == 0
        ? "waiting for its first checks, or for a peer that restarts"
        : "waiting for " + Plural.of(missing, "member") + " to confirm";
  }

  private String whyWithoutQuorum() {
    int elsewhere = answeredElsewhere.getAsInt();
    String weak = weakEvidence();
    return "it has no quorum"
        + (isolation.hasUnverifiedLinks()
            ? "; the witness does not answer"
                + (weak.isEmpty() ? ": silent on each link that has a witness" : weak)
            : "")
        + (elsewhere == 0
            ? ""
            : "; others on this segment answer for " + Plural.of(elsewhere, "IP"));
  }
}
