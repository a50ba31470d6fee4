package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import dev.starling.membership.ObserverRings;
import dev.starling.membership.Observers;
import dev.starling.membership.QuorumDemand;
import dev.starling.membership.Stall;
import dev.starling.membership.StallPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Suspects dead members, and computes until when this member's own lease is valid.
 *
 * <p>Each member exchanges heartbeats with a few observers, so its cost does not grow with the
 * view. An observer sends an alert after a timeout of silence, and alerts of more than half of the
 * observers make a suspicion. The member's {@link Lease} ends before that many can have timed out,
 * so it has stopped answering when it is evicted. A crash hint may evict it sooner, with a valid
 * lease. The package comment has the terms and the other cases.
 *
 * <p>Reads no clock: the caller passes the time, calls {@link #tick} at {@link #nextDeadlineNanos},
 * and carries out the effects in order. Not thread-safe.
 */
public final class Detector {
  private static final long OVERLOAD_DELAY_NANOS = 1_500_000_000;
  private static final long DELAY_NANOS_MAX = 500_000_000;

  private final MemberId self;
  private final DetectorSettings settings;
  private final Lease lease;
  private final QuorumLease quorum;
  private final Verdicts verdicts;
  private List<MemberId> members;
  private SortedMap<MemberId, SortedSet<MemberId>> observers = new TreeMap<>();
  private final Subjects subjects;
  private final Heartbeats heartbeats;
  private final StallProbes stalls;
  private final RoundPhase phase;
  private long nextRoundNanos;
  private long acksLateNanos;
  private boolean acksAwaited;
  private final LeaseEnd leaseEnd = new LeaseEnd();

  /** Creates a detector whose view contains only {@code self}. */
  public Detector(MemberId self, DetectorSettings settings) {
    this.self = self;
    this.settings = settings;
    subjects = new Subjects(settings);
    lease = new Lease(settings);
    quorum = new QuorumLease(self, settings);
    heartbeats = new Heartbeats(self, settings, subjects, lease);
    stalls = new StallProbes(settings, subjects, lease);
    verdicts = new Verdicts(self, settings, subjects, heartbeats, stalls, this::observersOf);
    phase = new RoundPhase(self, settings);
    members = List.of(self);
  }

  /**
   * Installs a view. It lists the members oldest first, and must contain this member. Quorum leases
   * need the sequence number.
   */
  public List<DetectorEffect> viewInstalled(
      List<MemberId> view, long sequence, boolean merge, long nowNanos) {
    if (!view.contains(self)) {
      throw new IllegalStateException("a view without " + self + ": " + view);
    }
    List<MemberId> before = members;
    leaseEnd.cap();
    members = List.copyOf(view);
    boolean wasRelayed = quorum.isRelayed();
    int limit = new Observers(settings.observers()).limit(members);
    quorum.viewInstalled(members, sequence, limit, leaseUntilNanos(), nowNanos);
    List<DetectorEffect> dropped =
        wasRelayed ? quorum.reportDropped(subjects, nowNanos) : List.of();
    observers = ObserverRings.of(members, limit);
    SortedSet<MemberId> ours = new TreeSet<>();
    observers.forEach(
        (subject, observing) -> {
          if (observing.contains(self)) {
            ours.add(subject);
          }
        });
    subjects.observe(ours, members, nowNanos);
    subjects.markJoiners(merge ? List.of() : view.subList(view.indexOf(self), view.size()), before);
    if (before.size() == 1 && !merge && view.indexOf(self) > 0) {
      subjects.markElders(self);
    }
    verdicts.viewInstalled(members);
    lease.observedBy(observers.getOrDefault(self, new TreeSet<>()), nowNanos);
    if (before.size() == 1) {
      nextRoundNanos = nowNanos;
      subjects.outage.start(nowNanos);
    }
    updateLeaseEnd(nowNanos);
    List<DetectorEffect> effects = new ArrayList<>(tick(nowNanos));
    effects.addAll(dropped);
    stalls.report(nowNanos, effects);
    return effects;
  }

  /** Makes the lease also depend on the quorum lease that {@code demand} describes. */
  public void demandQuorum(QuorumDemand demand, long nowNanos) {
    long untilNanos = leaseUntilNanos();
    quorum.demand(demand, untilNanos == Long.MAX_VALUE || untilNanos - nowNanos > 0, nowNanos);
  }

  /**
   * The speaker has acted on {@code view}. Until this call, a new view cannot extend the lease: an
   * expired lease must not return before the speaker has released the IPs that it lost. Ignored
   * unless {@code view} is the current view.
   */
  public void viewTaken(List<MemberId> view, long nowNanos) {
    if (view.equals(members)) {
      leaseEnd.uncap();
      updateLeaseEnd(nowNanos);
    }
  }

  /** Handles a signal. A heartbeat is acknowledged even if {@code from} is not a member. */
  public List<DetectorEffect> received(MemberId from, Signal signal, long nowNanos) {
    return received(from, signal, nowNanos, nowNanos);
  }

  private List<DetectorEffect> received(
      MemberId from, Signal signal, long arrivedNanos, long nowNanos) {
    List<DetectorEffect> effects = new ArrayList<>();
    subjects.outage.heard(arrivedNanos, nowNanos);
    switch (signal) {
      case Signal.Probe probe -> {
        lease.confirmed(from, probe, nowNanos);
        subjects.heardOfStarvation(from, probe.strained(), nowNanos);
        ackReceived(from, probe.answered(), arrivedNanos, nowNanos, effects);
        heartbeats.acknowledge(from, probe, nowNanos, effects);
        updateLeaseEnd(nowNanos);
        verdicts.heard(from, effects);
      }
      case Signal.Ack(long number) -> {
        ackReceived(from, number, arrivedNanos, nowNanos, effects);
        ObservedMember subject = subjects.get(from);
        if (subject != null && subject.batched != null) {
          subject.batched.acknowledgedAlone();
        }
      }
      case Signal.Relay(Signal heartbeat, Sightings sightings) -> {
        quorum.merge(from, sightings, nowNanos);
        return received(from, heartbeat, arrivedNanos, nowNanos);
      }
      case Signal.Dropped(MemberId subject, long view, long silentNanos) ->
          effects.add(new DetectorEffect.Dropped(subject, from, view, nowNanos - silentNanos));
      case Signal.Alert(MemberId subject) -> verdicts.alerted(subject, from, nowNanos, effects);
      case Signal.Clear(MemberId subject) -> verdicts.cleared(subject, from, nowNanos, effects);
      case Signal.Hint(MemberId subject) -> verdicts.hinted(subject, from, nowNanos, effects);
    }
    return quorum.attach(effects, nowNanos);
  }

  /**
   * Both this member and {@code peer} read routine heartbeats in batches. From then on, the caller
   * passes the waiting ones to {@link #receivedRoutine} before each other input.
   */
  public void batchWith(MemberId peer, long nowNanos) {
    ObservedMember subject = subjects.get(peer);
    if (subject != null) {
      subject.beginBatches(nowNanos);
    }
  }

  /**
   * Handles an {@link DetectorEffect.SendRoutine}. One of a member that is not observed may be very
   * old, and is ignored; its sender repeats it urgently.
   *
   * @param arrivedNanos no earlier than its true arrival
   */
  public List<DetectorEffect> receivedRoutine(
      MemberId from, Signal signal, long arrivedNanos, long nowNanos) {
    batchWith(from, nowNanos);
    ObservedMember subject = subjects.get(from);
    if (subject == null || subject.batched == null) {
      return List.of();
    }
    subject.batched.arrivedNanos = arrivedNanos;
    // A longer wait is this member's own lateness, and no silence of the sender.
    long waitedNanos = Math.clamp(nowNanos - arrivedNanos, 0, settings.intervalNanos());
    return received(from, signal, nowNanos - waitedNanos, nowNanos);
  }

  /** Sets the stall policy. With a grace, call {@link #hostReplied} before each {@link #tick}. */
  public void stallPolicy(StallPolicy policy, long nowNanos) {
    stalls.policy(policy);
    updateLeaseEnd(nowNanos);
  }

  /** See {@link dev.starling.membership.Membership#judgeStall}. */
  public void judgeStall(MemberId member, Stall.Finding finding, long nowNanos) {
    switch (finding) {
      case HOST_ANSWERS -> stalls.repliedOnLink(member, nowNanos);
      case LINKS_SILENT -> stalls.linksSilent(member);
      case REVOKE -> stalls.revoke(member);
      case WITNESS_SILENT -> subjects.outage.awaitWitness(true);
      case WITNESS_CHECK_ENDED -> subjects.outage.awaitWitness(false);
    }
    updateLeaseEnd(nowNanos);
  }

  /** {@code member} is leaving the group, so its silence gets no stall grace. */
  public void leaving(MemberId member) {
    subjects.leaving(member);
  }

  /** A kernel has replied to the {@link DetectorEffect.ProbeHost} with this number. */
  public void hostReplied(long number, long nowNanos) {
    subjects.outage.heard(nowNanos);
    stalls.replied(number);
    updateLeaseEnd(nowNanos);
  }

  /** Whether the caller must read the kernels' replies before the next {@link #tick}. */
  public boolean awaitsHostReplies() {
    return stalls.awaitsReplies();
  }

  private SortedSet<MemberId> observersOf(MemberId member) {
    return observers.getOrDefault(member, new TreeSet<>());
  }

  /** Handles a crash hint: the host of {@code subject} has reported its cluster port closed. */
  public List<DetectorEffect> portUnreachable(MemberId subject, long nowNanos) {
    List<DetectorEffect> effects = new ArrayList<>();
    verdicts.portClosed(subject, nowNanos, effects);
    return effects;
  }

  /** Returns the late member that {@code sender} replaces on its node. That is a crash hint. */
  public Optional<MemberId> replacedBy(MemberId sender) {
    return stalls.lateMembers().stream()
        .filter(late -> late.node() == sender.node() && !late.equals(sender))
        .findFirst();
  }

  /** Runs the timers. Call it at {@link #nextDeadlineNanos}; other calls are harmless. */
  public List<DetectorEffect> tick(long nowNanos) {
    if (members.size() == 1) {
      return List.of();
    }
    List<DetectorEffect> effects = new ArrayList<>();
    // Measures how late this tick is. A delayed port probe does not count: it misses no timeout.
    subjects.ticked(nextRoundNanos, nowNanos);
    verdicts.ticked(nowNanos - nextRoundNanos, nowNanos);
    if (lease.awaitFirstPeer(nowNanos)) {
      updateLeaseEnd(nowNanos);
    }
    subjects.reviewJoiners(members.size(), leaseEnd.nanos(), nowNanos);
    boolean round = nowNanos - nextRoundNanos >= 0;
    subjects.endTemporaryProbes(nowNanos);
    if (round) {
      heartbeats.beginRound(members.size(), nowNanos);
    }
    stalls.probe(nowNanos, effects);
    for (ObservedMember subject : subjects.all()) {
      checkSubject(subject.member, subject, round, nowNanos, effects);
      verdicts.continueVerification(subject.member, subject, nowNanos, effects);
    }
    if (round) {
      nextRoundNanos = phase.next(subjects.all(), nextRoundNanos, nowNanos);
      acksLateNanos = nowNanos + settings.lateNanos();
      acksAwaited = subjects.isAnyUnanswered();
    } else if (acksAwaited && nowNanos - acksLateNanos >= 0) {
      acksAwaited = false;
      subjects.unanswered().forEach(id -> effects.add(new DetectorEffect.Knock(id)));
    }
    verdicts.review(nowNanos, effects);
    stalls.report(nowNanos, effects);
    return quorum.attach(effects, nowNanos);
  }

  /**
   * Cancels this round's check for late acknowledgements if all have arrived and nothing else is
   * pending, so that its tick would do nothing. Calling this is optional, and saves a wake-up.
   */
  public void cancelIdleCheck() {
    if (acksAwaited && verdicts.isIdle()) {
      acksAwaited = stalls.awaitsReplies() || !subjects.areAtRest();
    }
  }

  /** When {@link #tick} is due; {@link Long#MAX_VALUE} in a view of one. */
  public long nextDeadlineNanos() {
    if (members.size() == 1) {
      return Long.MAX_VALUE;
    }
    long next = subjects.nextVerificationNanos(subjects.nextTimeoutNanos(nextRoundNanos));
    next = stalls.nextNanos(subjects.nextOverdueNanos(next));
    next =
        subjects.outage.nextNanos(verdicts.isIdle() ? next : subjects.nextLongSilenceNanos(next));
    return acksAwaited && acksLateNanos - next < 0 ? acksLateNanos : next;
  }

  /**
   * The end of this member's lease; {@link Long#MAX_VALUE} in a {@linkplain #viewTaken taken} view
   * of one. Compare any other value by its difference from now: an expired lease lies in the past.
   */
  public long leaseUntilNanos() {
    return quorum.limit(leaseEnd.nanos());
  }

  /** The members that this member observes. The crash hint needs a socket for each. */
  public SortedSet<MemberId> subjects() {
    return subjects.observed();
  }

  /** The median round trip of the heartbeats under congestion; 0 while they are prompt. */
  public long delayNanos() {
    // Routine heartbeats bypass the queue in which the other datagrams of an overload wait.
    boolean overloaded = isStrained() && heartbeats.isOverloaded();
    return overloaded ? OVERLOAD_DELAY_NANOS : Math.min(subjects.delayNanos(), DELAY_NANOS_MAX);
  }

  /** Whether this member is CPU-starved, and requests four timeouts from its observers. */
  public boolean isStrained() {
    // A lone member runs no timers, so it would never see the starvation end.
    return members.size() > 1 && subjects.isStrained();
  }

  /** While {@code ahead}, the heartbeats request four timeouts, as under CPU starvation. */
  public void announcePause(boolean ahead) {
    subjects.announcePause(ahead);
  }

  private void updateLeaseEnd(long nowNanos) {
    leaseEnd.renew(lease.untilNanos(nowNanos));
  }

  private void checkSubject(
      MemberId id,
      ObservedMember subject,
      boolean round,
      long nowNanos,
      List<DetectorEffect> effects) {
    boolean waiting = subjects.outage.isWaiting();
    if (round) {
      subject.roundPassed();
    }
    if (!waiting) {
      subject.markSilentIfTimedOut(nowNanos, subjects.timeoutNanos(subject));
    }
    if (subject.takeOverdue(nowNanos)) {
      effects.add(new DetectorEffect.Knock(id));
      heartbeats.sendUrgent(id, subject, nowNanos, effects);
    } else if (round && subject.isDue(nowNanos, settings)) {
      heartbeats.sendInRound(id, subject, nowNanos, effects);
    }
    if (subject.silent && !subject.temporary) {
      verdicts.alert(id, subject, nowNanos, effects);
    }
  }

  private void ackReceived(
      MemberId from, long number, long arrivedNanos, long nowNanos, List<DetectorEffect> effects) {
    ObservedMember subject = subjects.get(from);
    if (subject == null || number <= subject.lastAck || number > subject.lastProbe) {
      return;
    }
    subjects.answered(subject, number, arrivedNanos);
    stalls.report(nowNanos, effects);
    verdicts.answered(from, subject, number, nowNanos, effects);
  }
}
