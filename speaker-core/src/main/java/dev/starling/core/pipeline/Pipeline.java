package dev.starling.core.pipeline;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.Solitude;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.NodeFacts;
import dev.starling.membership.MemberId;
import dev.starling.membership.Observers;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs a step over the {@link Parts}. The {@link Agenda} passes the event to its handlers. If no
 * fact has changed and the speaker is steady, that is all, apart from the routine work that is due.
 *
 * <p>Otherwise the step is a full one, and goes on with four stages: derive, elect, gate, emit. The
 * {@link KernelGate} acts twice: before emit it withholds the IPs that the kernel is not ready for,
 * and afterwards it adds the requests to the kernel.
 *
 * <p>Most events change no fact, such as the reply to a routine probe. If each of them ran all
 * stages, a speaker at rest would waste CPU time. The risk of a <i>short</i> step is a part that
 * misses a change. So the speaker is <i>steady</i> only after a full step has found nothing to do,
 * and takes a full step at least every 10 s while events or timers occur. See "A step" in
 * ARCHITECTURE.md, and {@code ShortStepTest}.
 */
public final class Pipeline {
  /** With more owned IPs in the cluster than this, the peers' announcements share steps. */
  private static final int MANY_IPS = 250;

  /** With more services than this, their changes of health share steps. */
  private static final int MANY_SERVICES = 8;

  /**
   * The longest series of short steps. It bounds the harm if a handler overlooks a changed fact.
   */
  private static final long SHORT_STEPS_NANOS = 10_000_000_000L;

  private record Election(ElectionInputs inputs, Assignment result) {}

  private final DeferredReports deferred = new DeferredReports();
  private final Parts parts;
  private final StepContext step;
  private final LocalNode local;
  private final Agenda agenda;
  private final KernelGate gate;

  /** When a timer next changes the inputs of the election, or NEVER. */
  private long electionNanos = Instants.NEVER;

  private @Nullable Election lastElection;
  private boolean steady;
  private long fullStepNanos;
  private long fullSteps;

  public Pipeline(
      MemberId self,
      String node,
      long settleNanos,
      long leaseNanos,
      Observers observers,
      long seed,
      long nowNanos) {
    parts = new Parts(self, node, settleNanos, leaseNanos, observers, seed, nowNanos);
    step = parts.step;
    local = parts.local;
    agenda = new Agenda(parts.all);
    gate = new KernelGate(parts);
  }

  /** Keeps a report for a later step, and returns true, if {@link DeferredReports} says so. */
  public boolean defer(Event event, long arrivedNanos, long nowNanos) {
    if (event instanceof Event.ForeignClaim claim && isOneOfMany(claim)) {
      return deferred.addAnnouncement(claim, arrivedNanos, nowNanos);
    }
    if (event instanceof Event.HealthChanged result
        && isRunning()
        && Objects.requireNonNull(step.plan()).services().size() > MANY_SERVICES) {
      return deferred.addHealth(result, arrivedNanos, nowNanos);
    }
    return isRunning()
        && local.members().isLarge()
        && deferred.add(event, !parts.ownership.owned().isEmpty(), arrivedNanos, nowNanos);
  }

  /** Whether the elected owner of one of many IPs announces it. */
  private boolean isOneOfMany(Event.ForeignClaim claim) {
    String owner = parts.table.owners().get(claim.ip());
    return isRunning()
        && parts.table.owners().size() > MANY_IPS
        && !local.drain().isDraining()
        && owner != null
        && !owner.equals(step.node())
        && owner.equals(local.members().nodeWithMac(claim.mac()));
  }

  /** Takes an event, and returns the effects in the order in which they must be executed. */
  public List<Effect> step(Event event, long arrivedNanos, long nowNanos) {
    var out = new StepEffects();
    boolean changed = false;
    for (DeferredReports.Report each : deferred.take()) {
      changed |= record(each.event(), each.arrivedNanos(), nowNanos, out);
    }
    changed |= record(event, arrivedNanos, nowNanos, out);
    if (steady) {
      step.listening().at(nowNanos);
      changed =
          changed || Instants.hasCome(electionNanos, nowNanos) || agenda.advance(nowNanos, out);
      if (!changed && lastElection != null && parts.early.isAnyClaimDue(nowNanos)) {
        claimEarly(lastElection, nowNanos, out);
        return out.all();
      }
      if (!changed && nowNanos - fullStepNanos < SHORT_STEPS_NANOS) {
        return out.all();
      }
    } else {
      changed =
          changed
              || !isRunning()
              || Instants.hasCome(dueNanos(), nowNanos)
              || parts.early.isAnyClaimDue(nowNanos);
    }
    runStages(nowNanos, out);
    fullStepNanos = nowNanos;
    fullSteps++;
    // A part sees the results of later parts only in the next step. So the speaker is steady only
    // once the stages have run without a cause, and have found nothing left to do.
    steady = !changed && (steady || out.isEmpty()) && areAllSteady(nowNanos);
    return out.all();
  }

  /**
   * Runs only those stages that lead to the frames and the address of an early claim. A speaker
   * that has rested needs milliseconds for a full step, and while it is steady, the last election
   * still holds. The full step follows at once.
   */
  private void claimEarly(Election last, long nowNanos, StepEffects out) {
    Assignment assignment = parts.early.addTo(last.result, last.inputs, nowNanos, out);
    gate.withhold(assignment, last.inputs, nowNanos, out);
    parts.l2.emit(assignment, nowNanos, out);
    gate.complete(nowNanos, out);
    fullSteps++;
    steady = false;
    electionNanos = nowNanos;
  }

  /** Runs the stages of a full step without an event. After a short step they have no effect. */
  public List<Effect> runStages(long nowNanos) {
    var out = new StepEffects();
    runStages(nowNanos, out);
    return out.all();
  }

  private void runStages(long nowNanos, StepEffects out) {
    for (Part part : parts.all) {
      part.begin(nowNanos);
    }
    if (isRunning()) {
      step.feedBack(parts.feedback());
      derive(nowNanos, out);
      ElectionInputs inputs = electionInputs(nowNanos);
      Assignment assignment = elect(inputs, nowNanos, out);
      step.feedBack(parts.feedback());
      gate.withhold(assignment, inputs, nowNanos, out);
      emit(assignment, nowNanos, out);
      step.feedBack(parts.feedback());
      step.finish();
    } else if (!local.drain().hasLeft()) {
      parts.handover.leaveIfAsked(nowNanos, out);
    }
    gate.complete(nowNanos, out);
    agenda.visitedAll();
  }

  private boolean areAllSteady(long nowNanos) {
    return isRunning() && parts.all.stream().allMatch(part -> part.isSteady(nowNanos));
  }

  /** Whether the next step is a short one, unless it changes a fact. */
  public boolean isSteady() {
    return steady;
  }

  /** Returns how many steps have been full ones. */
  public long fullSteps() {
    return fullSteps;
  }

  private boolean isRunning() {
    return step.plan() != null && local.members().view() != null && !local.drain().hasLeft();
  }

  private boolean record(Event event, long arrivedNanos, long nowNanos, StepEffects out) {
    step.arrived(arrivedNanos);
    return agenda.dispatch(event, nowNanos, out);
  }

  private void derive(long nowNanos, StepEffects out) {
    for (Part part : parts.all) {
      part.derive(nowNanos, out);
    }
  }

  private ElectionInputs electionInputs(long nowNanos) {
    LocalMemberState own = local.own();
    SortedMap<String, NodeFacts> facts = local.members().facts(own.effective());
    if (local.members().isReplaced()) {
      // A newer speaker runs on this node, and the peers elect that one, so this one wins no IP.
      facts.remove(step.node());
    }
    boolean described =
        parts.candidacy.knowsPeers(nowNanos) && !parts.candidacy.awaitsAcknowledgements();
    return new ElectionInputs(
        facts,
        facts.get(step.node()),
        own.effective().usableLinks(),
        parts.quorums.at(nowNanos),
        own.wanted().draining(),
        new Solitude(
            local.isolation().awaitsHelloReplies(),
            local.isolation().keepsOwnIps(),
            local.isolation().lacksWitness() && !parts.linkChecks.reachesWitness(),
            local.isolation().weakEvidence()),
        described || step.isViewOld(nowNanos),
        parts.restarts.isResuming());
  }

  private Assignment elect(ElectionInputs inputs, long nowNanos, StepEffects out) {
    for (ElectionPart part : parts.electionParts) {
      part.prepare(inputs, nowNanos, out);
    }
    electionNanos =
        Instants.earlier(
            parts.quorums.expiryNanos(inputs.quorum()),
            inputs.described() ? Instants.NEVER : step.descriptionsDueNanos());
    Assignment elected = parts.ownership.elect(inputs, parts.rules(), nowNanos, out);
    lastElection = new Election(inputs, elected);
    return parts.early.addTo(elected, inputs, nowNanos, out);
  }

  private void emit(Assignment assignment, long nowNanos, StepEffects out) {
    for (ElectionPart part : parts.electionParts) {
      part.emit(assignment, nowNanos, out);
    }
  }

  /** Returns when the next step is due without an event, or {@link Instants#NEVER}. */
  public long deadlineNanos() {
    if (!isRunning()) {
      return parts.addresses.deadlineNanos();
    }
    if (deferred.isResting()) {
      return deferred.deadlineNanos();
    }
    return Instants.earlier(dueNanos(), deferred.deadlineNanos());
  }

  private long dueNanos() {
    return Instants.earlier(electionNanos, agenda.deadlineNanos());
  }

  /** Records how long the event loop was busy; that time hardly counts towards probe timeouts. */
  public void worked(long nanos) {
    step.listening().worked(nanos);
    deferred.worked(nanos);
  }

  /**
   * Records a backlog of the event loop. Replies may be dropped or unread, so the silence after the
   * open probes proves nothing.
   */
  public void fellBehind() {
    step.listening().fellBehind();
    local.isolation().fellBehind();
  }

  /** Returns a reader of the speaker's state, for use between two steps. */
  public Inspector inspector() {
    return new Inspector(parts);
  }
}
