package dev.starling.core.pipeline;

import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.core.absence.restart.RestartGrace;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.cluster.DrainState;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.cluster.QuorumTracker;
import dev.starling.core.cluster.Settling;
import dev.starling.core.ownership.damping.FailbackDamping;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.ViewChange;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.wire.PeerMessageCodec;
import dev.starling.core.step.wire.Protocol;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;

/**
 * Decides how this speaker describes itself: whether it has settled, drains, and has links.
 *
 * <p>A member that is {@linkplain MemberTable#tooOld too old} may elect by other rules. This
 * speaker then stands aside: it drains, because every release leaves a draining node out of its
 * election.
 */
final class Candidacy implements Part {

  private final LinkTable links;
  private final QuorumTracker quorums;
  private final RestartGrace restarts;
  private final Placement placement;
  private final FailbackDamping damping;
  private final Describer describer;
  private final StartConditions conditions;
  private final StepContext step;
  private final LocalNode local;
  private final MemberTable members;
  private final Settling settling;
  private final Set<String> unseenLinks = new HashSet<>();
  private boolean knowsLinks;

  Candidacy(
      StepContext step,
      LocalNode local,
      LinkTable links,
      QuorumTracker quorums,
      RestartGrace restarts,
      Placement placement,
      FailbackDamping damping,
      Describer describer,
      StartConditions conditions) {
    this.step = step;
    this.local = local;
    this.links = links;
    this.quorums = quorums;
    this.restarts = restarts;
    this.placement = placement;
    this.damping = damping;
    this.describer = describer;
    this.conditions = conditions;
    members = local.members();
    settling = local.settling();
  }

  /** Must run before the link table stores a link event, to compare it with the previous state. */
  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.LinksListed.class, (it, _, _) -> unseenLinks.addAll(it.names()));
    on.change(Event.LinkSeen.class, (it, now, _) -> linkSeen(it.link(), now));
    on.change(
        Event.ViewInstalled.class, (_, now, _) -> viewChanged(step.viewChange().resettling(), now));
    on.change(
        Event.OutsiderHeard.class,
        (it, _, _) -> {
          if (members.mayMerge(it.outsider())) {
            settling.outsiderHeard();
          }
        });
  }

  private void linkSeen(LinkState link, long nowNanos) {
    unseenLinks.remove(link.name());
    knowsLinks |= unseenLinks.isEmpty();
    if (links.isFirstToRecover(link) && members.view() != null) {
      // A node without links may have missed anything, so it settles again.
      settling.begin(nowNanos);
    }
  }

  private void viewChanged(ViewChange.Resettling resettling, long nowNanos) {
    settling.viewInstalled(nowNanos);
    switch (resettling) {
      case FULL -> {
        settling.beginAfterMerge(nowNanos);
        local.own().startOver();
      }
      case UNTIL_CONNECTED -> settling.beginUntilConnected(nowNanos);
      case NONE -> {
        // The lease may outlast a peer that dies just after a merge.
        if (members.others().isEmpty()) {
          settling.peersLeft();
        }
      }
    }
  }

  @Override
  public void derive(long nowNanos, StepEffects out) {
    boolean waits =
        (awaitsLinks() && !local.isCandidate()) || conditions.delayCandidacy(step.feedback());
    QuorumStatus quorum = quorums.at(nowNanos);
    boolean informed = knowsPeers(nowNanos) && step.hasLease() && restarts.knowsPeers();
    boolean connected =
        local.isolation().witnessAnswers()
            || !local.isolation().weakEvidence().links().isEmpty()
            || quorum.hasQuorum();
    settling.metPeers(informed && !members.others().isEmpty());
    settling.update(informed && members.covers(step.expected()), connected, nowNanos);
    local.drain().update(drainReason(), nowNanos);
    var wanted =
        new Description(
            settling.isSettled() && !waits,
            local.drain().isDraining(),
            usableLinks(),
            PeerMessageCodec.prefixesOf(links.impairments()));
    boolean mayClaim = quorum.silence(false) == null;
    damping.describe(wanted, mayClaim, nowNanos, out);
    placement.describe(wanted, mayClaim, nowNanos);
    describer.describe(wanted, nowNanos, out);
    if (!members.tooOld().isEmpty()) {
      // This speaker cannot tell which successors the old member elects.
      local.own().skipHandover();
    }
  }

  /**
   * A voter declares no link. Its peers learn that it is a voter only with its fields, which may
   * come later. Until then, they do not elect it because it has no link.
   */
  private SortedSet<String> usableLinks() {
    return members.votesOnly(step.node()) ? Collections.emptySortedSet() : links.advertisedNames();
  }

  private String drainReason() {
    String planned = Objects.requireNonNull(step.plan()).drain();
    if (members.tooOld().isEmpty()) {
      return planned;
    }
    return (planned.isEmpty() ? "" : planned + ", ") + DrainState.MEMBER_TOO_OLD;
  }

  @Override
  public List<Problem> problems() {
    return members.tooOld().stream().map(Candidacy::tooOld).toList();
  }

  private static Problem tooOld(String peer) {
    String oldest = Protocol.OLDEST.release();
    return ProblemCode.MEMBER_TOO_OLD.about(
        peer,
        peer
            + " runs a release before "
            + oldest
            + ", so the speakers of release "
            + Protocol.CURRENT.release()
            + " serve no IP.",
        "Upgrade the speaker on " + peer + " to " + oldest + ", or stop it.");
  }

  /**
   * A restarted speaker that became a candidate before it knows all its links would lose its IPs.
   * Its peers answer for them meanwhile, and the end of the grace ends the wait.
   */
  private boolean awaitsLinks() {
    return !knowsLinks
        && (restarts.isResuming() || !restarts.knowsPeers())
        && !Objects.requireNonNull(step.plan()).links().isEmpty();
  }

  /**
   * Whether new claims must still wait after a merge. A peer may answer for its old IPs until it
   * has acknowledged this speaker's description.
   */
  boolean awaitsAcknowledgements() {
    return step.viewChange().view().isMerge()
        && (!members.hasAllFields() || local.own().unacknowledged() > 0);
  }

  /** Whether all members have described themselves in full, or the wait for that is over. */
  boolean knowsPeers(long nowNanos) {
    return (members.knowsAll() && placement.knowsPeers() && damping.knowsPeers())
        || step.isViewOld(nowNanos);
  }

  @Override
  public long deadlineNanos() {
    return settling.deadlineNanos();
  }
}
