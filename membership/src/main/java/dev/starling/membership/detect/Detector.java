package dev.starling.membership.detect;

import dev.starling.membership.HostProbeStatus;
import dev.starling.membership.MemberId;
import dev.starling.membership.ObserverRings;
import dev.starling.membership.Observers;
import dev.starling.membership.QuorumDemand;
import dev.starling.membership.Stall;
import dev.starling.membership.StallPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * Finds dead members by asking a few of them for a sign of life, and tells this member until when
 * the others cannot have taken it for dead.
 *
 * <p>Each member is probed by up to K observers, round trip. One that is silent for the timeout is
 * reported to the first members of the view; with more than half of its observers reporting it is
 * suspected. A broken path between two members therefore changes nothing, and the cost for each
 * member does not grow with the view. A hint that a process has crashed shortens this: the member
 * is asked three times within milliseconds, and that decides. So does a host whose kernel is
 * silent, if the members use {@link HostProbes}. A silent member whose kernel answers gets a grace
 * ({@link StallProbes}). An observer that was cut off itself waits ({@link OwnOutage}).
 *
 * <p>Reads no clock: the caller passes the time, calls {@link #tick} when {@link
 * #nextDeadlineNanos} has come, and carries out the effects in order. Not thread-safe.
 */
public final class Detector {
  /**
   * How many members are told of an alert at first: whoever might have to act as coordinator. Twice
   * as many with each repetition, since in a split all of the first may be on the other side.
   */
  private static final int TOLD = 8;

  private final MemberId self;
  private final DetectorSettings settings;
  private final Lease lease;
  private final QuorumLease quorum;
  private final Accusations accusations;
  private List<MemberId> members;
  private SortedMap<MemberId, SortedSet<MemberId>> observers = new TreeMap<>();
  private final Subjects subjects;
  private final Probing probing;
  private final RefutedHints refutedHints;
  private final Suspicions suspicions;
  private final HostProbes hostProbes;
  private final StallProbes stalls;
  private long nextRoundNanos;
  private long answersLateNanos;
  private boolean answersAwaited;
  private final PermitEnd permit = new PermitEnd();

  /** A detector in a view of itself alone. */
  public Detector(MemberId self, DetectorSettings settings) {
    this(self, settings, false);
  }

  /** The same; with {@code hostProbe} the caller must also call {@link #hostRepliesRead}. */
  @Internal
  public Detector(MemberId self, DetectorSettings settings, boolean hostProbe) {
    this.self = self;
    this.settings = settings;
    subjects = new Subjects(settings);
    lease = new Lease(settings);
    quorum = new QuorumLease(self, settings);
    probing = new Probing(self, settings, subjects, lease);
    accusations = new Accusations(settings);
    refutedHints = new RefutedHints(settings);
    suspicions = new Suspicions(settings);
    stalls = new StallProbes(settings, subjects, lease);
    hostProbes = new HostProbes(self, hostProbe, subjects, probing, stalls, this::observersOf);
    members = List.of(self);
  }

  /** The view now has these members, oldest first; self is among them. */
  public List<Effect> viewInstalled(List<MemberId> view, long nowNanos) {
    return viewInstalled(view, 0, nowNanos);
  }

  /** The same with the view's sequence number, which quorum leases need. */
  @Internal
  public List<Effect> viewInstalled(List<MemberId> view, long sequence, long nowNanos) {
    if (!view.contains(self)) {
      throw new IllegalStateException("a view without " + self + ": " + view);
    }
    boolean wasAlone = members.size() == 1;
    permit.cap();
    members = List.copyOf(view);
    boolean wasRelayed = quorum.isRelayed();
    int limit = new Observers(settings.observers()).limit(members);
    quorum.viewInstalled(members, sequence, limit, permitUntilNanos(), nowNanos);
    List<Effect> dropped = wasRelayed ? reportDropped(sequence, nowNanos) : List.of();
    observers = ObserverRings.of(members, limit);
    SortedSet<MemberId> ours = new TreeSet<>();
    observers.forEach(
        (subject, watching) -> {
          if (watching.contains(self)) {
            ours.add(subject);
          }
        });
    subjects.observe(ours, members, nowNanos);
    hostProbes.viewInstalled(members, nowNanos);
    accusations.retain(members);
    refutedHints.retain(members);
    suspicions.retain(members);
    lease.observedBy(observers.getOrDefault(self, new TreeSet<>()), nowNanos);
    if (wasAlone) {
      nextRoundNanos = nowNanos;
      subjects.outage.start(nowNanos);
    }
    renewPermit(nowNanos);
    List<Effect> effects = new ArrayList<>(tick(nowNanos));
    effects.addAll(dropped);
    stalls.report(nowNanos, effects);
    return effects;
  }

  /* Any member may be next in line for a unique IP, and waits for the lease that we confirmed. */
  private List<Effect> reportDropped(long sequence, long nowNanos) {
    List<Effect> effects = new ArrayList<>();
    for (MemberId subject : subjects.observed()) {
      if (!members.contains(subject)) {
        long heardNanos = subjects.lastHeardNanos(subject);
        effects.add(new Effect.Dropped(subject, self, sequence, heardNanos));
        var signal = new Signal.Dropped(subject, sequence, nowNanos - heardNanos);
        members.stream()
            .filter(member -> !member.equals(self) && Observers.relays(member))
            .forEach(member -> effects.add(new Effect.Send(member, signal)));
      }
    }
    return effects;
  }

  /** From now on the permit also needs the quorum lease that {@code demand} describes. */
  @Internal
  public void demandQuorum(QuorumDemand demand, long nowNanos) {
    long untilNanos = permitUntilNanos();
    quorum.demand(demand, untilNanos == Long.MAX_VALUE || untilNanos - nowNanos > 0, nowNanos);
  }

  /**
   * This member's owner acts by the view with these members from now on. Until then the permit is
   * the one of the view before, if that ends sooner: a lease that was lost must not come back with
   * a view before whoever answers has learnt what it may still answer for. Harmless for a view that
   * is not the last one.
   */
  public void viewTaken(List<MemberId> view, long nowNanos) {
    if (view.equals(members)) {
      permit.uncap();
      renewPermit(nowNanos);
    }
  }

  /** A signal has come; from whomever, each probe is answered. */
  public List<Effect> received(MemberId from, Signal signal, long nowNanos) {
    List<Effect> effects = new ArrayList<>();
    subjects.outage.heard(nowNanos);
    switch (signal) {
      case Signal.Probe probe -> {
        lease.confirmed(from, probe);
        subjects.heardOfStrain(from, probe.strained(), nowNanos);
        acknowledged(from, probe.answered(), nowNanos, effects);
        probing.answer(from, probe, nowNanos, effects);
        renewPermit(nowNanos);
        if (suspicions.removeIfWithoutView(from)) {
          effects.add(new Effect.Unsuspect(from));
        }
      }
      case Signal.Ack(long number) -> acknowledged(from, number, nowNanos, effects);
      case Signal.Relay(Signal heartbeat, Sightings sightings) -> {
        quorum.heard(from, sightings, nowNanos);
        return received(from, heartbeat, nowNanos);
      }
      case Signal.Dropped(MemberId subject, long view, long silentNanos) ->
          effects.add(new Effect.Dropped(subject, from, view, nowNanos - silentNanos));
      case Signal.Alert(MemberId subject) -> {
        if (!subject.equals(self) && members.containsAll(List.of(from, subject))) {
          accusations.add(subject, from, nowNanos);
          evaluate(subject, nowNanos, effects);
        }
      }
      case Signal.Clear(MemberId subject) -> {
        accusations.withdraw(subject, from);
        reconsider(subject, nowNanos, effects);
      }
      case Signal.Hint(MemberId subject) -> {
        if (members.containsAll(List.of(from, subject)) && mayHaveToAct(subject)) {
          verify(subject, nowNanos, effects);
        }
      }
      case Signal.HostOffer offer -> hostProbes.offered(from, offer, effects);
      case Signal.HostCall(MemberId subject) -> hostProbes.called(subject, nowNanos, effects);
      case Signal.HostReport(MemberId subject) -> hostReported(subject, from, nowNanos, effects);
    }
    return quorum.attach(effects, nowNanos);
  }

  /** Replaces the policy. With a grace, pass on the kernels' replies before each {@link #tick}. */
  @Internal
  public void stallPolicy(StallPolicy policy, long nowNanos) {
    stalls.policy(policy);
    renewPermit(nowNanos);
  }

  /** See {@link dev.starling.membership.Membership#judgeStall}. */
  @Internal
  public void judgeStall(MemberId member, Stall.Finding finding, long nowNanos) {
    switch (finding) {
      case HOST_ANSWERS -> {
        if (stalls.repliedOnLink(member, nowNanos)) {
          hostProbes.repliedOnLink(member, nowNanos);
        }
      }
      case REVOKE -> stalls.revoke(member);
      case WITNESS_SILENT -> subjects.outage.awaitWitness(true);
      case WITNESS_CHECK_ENDED -> subjects.outage.awaitWitness(false);
    }
    renewPermit(nowNanos);
  }

  /** {@code member} has announced that it leaves, so its silence gets no grace. */
  @Internal
  public void leaving(MemberId member) {
    subjects.leaving(member);
  }

  /** This host's kernel has taken the {@link Effect.ProbeHost} with this number. */
  @Internal
  public void hostProbeLeft(long number, long nowNanos) {
    if (!StallProbes.isOwn(number)) {
      hostProbes.left(number, nowNanos);
    }
  }

  /** A kernel has replied to the {@link Effect.ProbeHost} with this number. */
  @Internal
  public void hostReplied(long number, long nowNanos) {
    subjects.outage.heard(nowNanos);
    hostProbes.replied(number, nowNanos);
    stalls.replied(number);
    renewPermit(nowNanos);
  }

  /** Whether the replies are to be read, and {@link #hostRepliesRead} is to be called. */
  @Internal
  public boolean awaitsHostReplies(long nowNanos) {
    return stalls.awaitsReplies() || hostProbes.isDue(nowNanos);
  }

  /**
   * Goes on with the host probes. No other call takes a kernel for silent, so a caller that is late
   * misses no reply.
   *
   * @param all whether {@link #hostReplied} has had each reply that came before {@code nowNanos}
   */
  @Internal
  public List<Effect> hostRepliesRead(boolean all, long nowNanos) {
    List<Effect> effects = new ArrayList<>();
    for (MemberId silent : hostProbes.step(all, nowNanos, effects)) {
      tell(silent, new Signal.HostReport(silent), TOLD, effects);
      hostReported(silent, self, nowNanos, effects);
    }
    return effects;
  }

  /** Returns the state of the host probe. */
  @Internal
  public HostProbeStatus<MemberId> hostProbeStatus() {
    return hostProbes.status();
  }

  private void hostReported(
      MemberId subject, MemberId observer, long nowNanos, List<Effect> effects) {
    if (!subjects.outage.isWaiting()
        && hostProbes.reported(subject, observer, nowNanos)
        && !suspicions.contains(subject)) {
      hostProbes.suspected(subject, nowNanos);
      suspect(subject, Suspicions.Ground.HOST, nowNanos, effects);
      // An answer ends the suspicion, also where this member is no observer.
      borrow(subject, nowNanos);
    }
  }

  private Set<MemberId> observersOf(MemberId member) {
    return observers.getOrDefault(member, new TreeSet<>());
  }

  private void knock(MemberId member, long nowNanos, List<Effect> effects) {
    effects.add(new Effect.Knock(member));
    hostProbes.late(member, nowNanos, effects);
  }

  /** The kernel of {@code subject}'s host says that nobody listens at its address any more. */
  public List<Effect> portUnreachable(MemberId subject, long nowNanos) {
    List<Effect> effects = new ArrayList<>();
    if (members.contains(subject) && verify(subject, nowNanos, effects)) {
      // Any member may be next in line for an IP, and treats a crash unlike a dead host.
      tell(subject, new Signal.Hint(subject), Integer.MAX_VALUE, effects);
    }
    return effects;
  }

  /** The late member that {@code sender} has replaced on its node: as good as a closed port. */
  @Internal
  public Optional<MemberId> replacedBy(MemberId sender) {
    return stalls.lateMembers().stream()
        .filter(late -> late.node() == sender.node() && !late.equals(sender))
        .findFirst();
  }

  /** The time {@link #nextDeadlineNanos} has come. Harmless at any other time. */
  public List<Effect> tick(long nowNanos) {
    if (members.size() == 1) {
      return List.of();
    }
    List<Effect> effects = new ArrayList<>();
    // Knocks and verifications do not count: one of them that is late has missed no timeout.
    subjects.looked(nextRoundNanos, nowNanos);
    boolean round = nowNanos - nextRoundNanos >= 0;
    subjects.endRollCalls(nowNanos);
    stalls.probe(nowNanos, effects);
    subjects.forEach((id, subject) -> watch(id, subject, round, nowNanos, effects));
    subjects.forEach((id, subject) -> continueVerification(id, subject, nowNanos, effects));
    if (round) {
      nextRoundNanos = nowNanos + settings.intervalNanos();
      answersLateNanos = nowNanos + settings.lateNanos();
      answersAwaited = subjects.isAnyUnanswered();
    } else if (answersAwaited && nowNanos - answersLateNanos >= 0) {
      answersAwaited = false;
      subjects.unanswered().forEach(id -> knock(id, nowNanos, effects));
    }
    for (MemberId accused : accusations.accused(nowNanos)) {
      evaluate(accused, nowNanos, effects);
    }
    reviewSuspicions(nowNanos, effects);
    doubtWhoHasToAct(nowNanos, effects);
    stalls.report(nowNanos, effects);
    return quorum.attach(effects, nowNanos);
  }

  /** When {@link #tick} is due; {@link Long#MAX_VALUE} while there is nobody to watch. */
  public long nextDeadlineNanos() {
    if (members.size() == 1) {
      return Long.MAX_VALUE;
    }
    long next = subjects.nextVerificationNanos(subjects.nextTimeoutNanos(nextRoundNanos));
    next = stalls.nextNanos(hostProbes.nextNanos(subjects.nextOverdueNanos(next)));
    next = subjects.outage.nextNanos(next);
    return answersAwaited && answersLateNanos - next < 0 ? answersLateNanos : next;
  }

  /**
   * Until when this member may answer for its IPs; {@link Long#MAX_VALUE} in a view of one that was
   * {@linkplain #viewTaken taken}, where there is nobody to ask. Any other value is to be compared
   * by its difference from now: a permit that is not held lies in the past.
   */
  public long permitUntilNanos() {
    return quorum.limit(permit.nanos());
  }

  /** Whom this member observes: for the crash hint's sockets. */
  public SortedSet<MemberId> subjects() {
    return subjects.observed();
  }

  /** How long most answers wait in queues at present; 0 while they come in time. */
  public long delayNanos() {
    return subjects.delayNanos();
  }

  /** Whether this member is often late, so that its silences are borne for four timeouts. */
  public boolean isStrained() {
    // Who is alone looks at nobody, and would never learn that it is over.
    return members.size() > 1 && subjects.isStrained();
  }

  /** While {@code ahead}, this member's probes ask for the patience that a strained one gets. */
  public void announcePause(boolean ahead) {
    subjects.announcePause(ahead);
  }

  private void renewPermit(long nowNanos) {
    permit.renew(lease.untilNanos(nowNanos));
  }

  private void watch(
      MemberId id, Subject subject, boolean round, long nowNanos, List<Effect> effects) {
    boolean waiting = subjects.outage.isWaiting();
    if (round) {
      subject.roundPassed();
    }
    if (!waiting) {
      subject.fallsSilent(nowNanos, subjects.timeoutNanos(id));
    }
    if (subject.isOverdue(nowNanos)) {
      knock(id, nowNanos, effects);
      probing.ask(id, subject, nowNanos, effects);
    } else if (round && subject.isDue(nowNanos, settings)) {
      if (subject.kernel != null) {
        // A kernel rations its ICMP errors, and an error for a heartbeat would reach no socket.
        effects.add(new Effect.Knock(id));
      }
      probing.ask(id, subject, nowNanos, effects);
    }
    if (subject.silent && !subject.borrowed) {
      subject.accused = true;
      accusations.add(id, self, nowNanos);
      if (subject.alertDue && !waiting) {
        subject.alertDue = false;
        tell(id, new Signal.Alert(id), TOLD << Math.min(subject.alertRepetitions(), 16), effects);
      }
    }
  }

  private void acknowledged(MemberId from, long number, long nowNanos, List<Effect> effects) {
    Subject subject = subjects.get(from);
    if (subject == null || number <= subject.lastAck || number > subject.lastProbe) {
      return;
    }
    subjects.answered(subject, number, nowNanos);
    stalls.report(nowNanos, effects);
    hostProbes.speakerAnswered(from, number);
    Verification running = subject.verification;
    if (running != null && running.isAnsweredBy(number)) {
      subject.verification = null;
      refutedHints.add(from, nowNanos);
    }
    if (subject.silent) {
      subject.silent = false;
      // A last alert may have been under way for a while before its window began.
      subject.accusingUntilNanos =
          nowNanos + Accusations.windowNanos(settings) + settings.timeoutNanos();
      accusations.withdraw(from, self);
      // Also to a silent member, which may find the alert in its socket when it wakes.
      members.stream()
          .filter(member -> !member.equals(self) && !member.equals(from))
          .forEach(member -> effects.add(new Effect.Send(member, new Signal.Clear(from))));
    }
    if (suspicions.remove(from)) {
      effects.add(new Effect.Unsuspect(from));
    }
  }

  /* Tells the first members, who could have to act, leaving out those that we cannot reach. */
  private void tell(MemberId subject, Signal signal, int most, List<Effect> effects) {
    int told = 0;
    for (MemberId member : members) {
      if (member.equals(subject) || isUnreachable(member)) {
        continue;
      }
      if (!member.equals(self)) {
        effects.add(new Effect.Send(member, signal));
      }
      told++;
      if (told == most) {
        return;
      }
    }
  }

  private boolean mayHaveToAct(MemberId subject) {
    return members.stream()
        .filter(member -> !member.equals(subject) && !isUnreachable(member))
        .limit(TOLD)
        .anyMatch(self::equals);
  }

  private boolean isUnreachable(MemberId member) {
    return suspicions.contains(member) || subjects.isSilent(member);
  }

  private void evaluate(MemberId subject, long nowNanos, List<Effect> effects) {
    if (!subjects.outage.isWaiting() && isConvicted(subject, nowNanos)) {
      suspect(subject, Suspicions.Ground.REPORTS, nowNanos, effects);
    } else {
      call(subject, nowNanos);
    }
  }

  /* Whether those who should confirm a report are there is found out by asking. */
  private void call(MemberId subject, long nowNanos) {
    borrow(subject, nowNanos);
    observers
        .getOrDefault(subject, new TreeSet<>())
        .forEach(observer -> borrow(observer, nowNanos));
  }

  private boolean isConvicted(MemberId subject, long nowNanos) {
    SortedSet<MemberId> watching = observers.getOrDefault(subject, new TreeSet<>());
    int reports =
        accusations.count(
            subject,
            watching,
            each -> subjects.isLost(each, nowNanos),
            each -> stalls.abstains(each, subject),
            nowNanos);
    return reports >= ObserverRings.quorum(watching.size());
  }

  private void borrow(MemberId member, long nowNanos) {
    if (!member.equals(self)) {
      subjects.borrow(member, nowNanos);
    }
  }

  private void reconsider(MemberId subject, long nowNanos, List<Effect> effects) {
    if (suspicions.needsReports(subject)
        && !isConvicted(subject, nowNanos)
        && suspicions.remove(subject)) {
      effects.add(new Effect.Unsuspect(subject));
    }
  }

  private void suspect(
      MemberId member, Suspicions.Ground ground, long nowNanos, List<Effect> effects) {
    SortedSet<MemberId> watching = observers.getOrDefault(member, new TreeSet<>());
    boolean silent =
        ground == Suspicions.Ground.REPORTS
            && accusations.said(member, watching, nowNanos)
                >= ObserverRings.quorum(watching.size());
    if (suspicions.add(member, ground, silent, nowNanos)) {
      effects.add(new Effect.Suspect(member, subjects.lastHeardNanos(member), silent, true));
    }
  }

  private void doubtWhoHasToAct(long nowNanos, List<Effect> effects) {
    if (suspicions.overdueTimeouts(nowNanos) == 0 || subjects.outage.isWaiting()) {
      return;
    }
    // A suspicion that rests on the silence of observers would end with their roll call.
    suspicions.members().stream()
        .filter(suspicions::needsReports)
        .forEach(member -> call(member, nowNanos));
    suspicions.someWithoutView(nowNanos).forEach(member -> borrow(member, nowNanos));
    for (MemberId member : LateView.doubted(members, self, suspicions, nowNanos)) {
      // A failover waits for this member, which is worse than a move of its own IPs.
      stalls.revoke(member);
      if (isConvicted(member, nowNanos)) {
        suspect(member, Suspicions.Ground.NO_VIEW, nowNanos, effects);
      } else {
        call(member, nowNanos);
      }
    }
  }

  private void reviewSuspicions(long nowNanos, List<Effect> effects) {
    for (MemberId member : suspicions.members()) {
      reconsider(member, nowNanos, effects);
      if (suspicions.hasLapsed(member, nowNanos)) {
        suspicions.remove(member);
        effects.add(new Effect.Unsuspect(member));
      } else if (suspicions.takeRepetition(member, nowNanos)) {
        boolean silent = suspicions.isSilent(member);
        effects.add(new Effect.Suspect(member, subjects.lastHeardNanos(member), silent, false));
      }
    }
  }

  private boolean verify(MemberId member, long nowNanos, List<Effect> effects) {
    if (member.equals(self)
        || suspicions.contains(member)
        || refutedHints.isDeafTo(member, nowNanos)) {
      return false;
    }
    borrow(member, nowNanos);
    Subject subject = subjects.get(member);
    if (subject == null || subject.verification != null) {
      return false;
    }
    subject.verification = new Verification(subject.lastProbe, settings.verifyNanos(), nowNanos);
    continueVerification(member, subject, nowNanos, effects);
    return true;
  }

  private void continueVerification(
      MemberId member, Subject subject, long nowNanos, List<Effect> effects) {
    Verification running = subject.verification;
    if (running == null) {
      return;
    }
    switch (running.step(nowNanos)) {
      case WAIT -> {}
      case PROBE -> probing.ask(member, subject, nowNanos, effects);
      case FAIL -> {
        subject.verification = null;
        suspect(member, Suspicions.Ground.CRASH, nowNanos, effects);
      }
    }
  }
}
