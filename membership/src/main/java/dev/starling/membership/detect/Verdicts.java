package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import dev.starling.membership.ObserverRings;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns alerts and crash hints into suspicions, and withdraws them. */
final class Verdicts {
  /**
   * An alert goes to this many of the oldest members, which may become the coordinator. Each
   * repetition doubles the number, because a partition may have cut all of them off.
   */
  private static final int ALERT_RECIPIENTS = 8;

  private final MemberId self;
  private final DetectorSettings settings;
  private final Subjects subjects;
  private final Heartbeats heartbeats;
  private final StallProbes stalls;
  private final Function<MemberId, SortedSet<MemberId>> observersOf;
  private final Alerts alerts;
  private final RefutedHints refutedHints;
  private final Suspicions suspicions;
  private List<MemberId> members;
  private @Nullable Long backlogEndNanos;

  Verdicts(
      MemberId self,
      DetectorSettings settings,
      Subjects subjects,
      Heartbeats heartbeats,
      StallProbes stalls,
      Function<MemberId, SortedSet<MemberId>> observersOf) {
    this.self = self;
    this.settings = settings;
    this.subjects = subjects;
    this.heartbeats = heartbeats;
    this.stalls = stalls;
    this.observersOf = observersOf;
    alerts = new Alerts(settings);
    refutedHints = new RefutedHints(settings);
    suspicions = new Suspicions(settings);
    members = List.of(self);
  }

  void viewInstalled(List<MemberId> view) {
    members = view;
    alerts.retain(members);
    refutedHints.retain(members);
    suspicions.retain(members);
  }

  /**
   * Drops the alerts that have waited in the socket during a long pause of this member. Their
   * subjects may have leases again, and an alert that still holds is repeated.
   */
  void ticked(long lateNanos, long nowNanos) {
    if (lateNanos > settings.timeoutNanos() - settings.intervalNanos()) {
      alerts.retain(List.of());
      backlogEndNanos = nowNanos + settings.intervalNanos() / 2;
    }
  }

  /** Whether no alert and no suspicion is open. */
  boolean isIdle() {
    return alerts.isEmpty() && suspicions.isEmpty();
  }

  /** Runs the timers of the alerts and suspicions. */
  void review(long nowNanos, List<DetectorEffect> effects) {
    if (isIdle()) {
      return;
    }
    for (MemberId subject : alerts.subjects(nowNanos)) {
      evaluateAlerts(subject, nowNanos, effects);
    }
    reviewSuspicions(nowNanos, effects);
    probeCoordinatorIfViewIsLate(nowNanos, effects);
  }

  /** Raises or repeats this observer's alert about a silent subject. */
  void alert(MemberId id, ObservedMember subject, long nowNanos, List<DetectorEffect> effects) {
    subject.hasAlerted = true;
    alerts.add(id, self, nowNanos);
    if (subject.alertDue && !subjects.outage.isWaiting()) {
      subject.alertDue = false;
      int recipients = ALERT_RECIPIENTS << Math.min(subject.alertRepetitions(), 16);
      sendToOldest(id, new Signal.Alert(id), recipients, effects);
    }
  }

  void alerted(MemberId subject, MemberId from, long nowNanos, List<DetectorEffect> effects) {
    boolean fresh = backlogEndNanos == null || nowNanos - backlogEndNanos >= 0;
    if (fresh && !subject.equals(self) && members.containsAll(List.of(from, subject))) {
      alerts.add(subject, from, nowNanos);
      evaluateAlerts(subject, nowNanos, effects);
    }
  }

  void cleared(MemberId subject, MemberId from, long nowNanos, List<DetectorEffect> effects) {
    alerts.withdraw(subject, from);
    unsuspectIfAlertsEnded(subject, nowNanos, effects);
  }

  void hinted(MemberId subject, MemberId from, long nowNanos, List<DetectorEffect> effects) {
    if (members.containsAll(List.of(from, subject)) && isAlertRecipient(subject)) {
      beginVerification(subject, nowNanos, effects);
    }
  }

  void portClosed(MemberId subject, long nowNanos, List<DetectorEffect> effects) {
    if (members.contains(subject) && beginVerification(subject, nowNanos, effects)) {
      // Every member gets the hint: any may take over an IP, and treats a crash unlike a dead host.
      sendToOldest(subject, new Signal.Hint(subject), Integer.MAX_VALUE, effects);
    }
  }

  /** A heartbeat of {@code from} has arrived. */
  void heard(MemberId from, List<DetectorEffect> effects) {
    if (suspicions.removeIfWithoutView(from)) {
      effects.add(new DetectorEffect.Unsuspect(from));
    }
  }

  /** Withdraws everything against a member that has acknowledged the heartbeat {@code number}. */
  void answered(
      MemberId from,
      ObservedMember subject,
      long number,
      long nowNanos,
      List<DetectorEffect> effects) {
    Verification running = subject.verification;
    if (running != null && running.isAnsweredBy(number)) {
      subject.verification = null;
      refutedHints.add(from, nowNanos);
    }
    if (subject.silent) {
      subject.silent = false;
      // Our last alert may travel for a timeout, and then count at its receiver for a window.
      subject.accusingUntilNanos =
          nowNanos + Alerts.windowNanos(settings) + settings.timeoutNanos();
      alerts.withdraw(from, self);
      // Withdraws the alert at silent members too: they may read it from their socket later.
      members.stream()
          .filter(member -> !member.equals(self) && !member.equals(from))
          .forEach(member -> effects.add(new DetectorEffect.Send(member, new Signal.Clear(from))));
    }
    if (suspicions.remove(from)) {
      effects.add(new DetectorEffect.Unsuspect(from));
    }
  }

  /* Sends to the oldest reachable members except the subject. The limit includes this member. */
  private void sendToOldest(
      MemberId subject, Signal signal, int limit, List<DetectorEffect> effects) {
    int count = 0;
    for (MemberId member : members) {
      if (member.equals(subject) || isUnreachable(member)) {
        continue;
      }
      if (!member.equals(self)) {
        effects.add(new DetectorEffect.Send(member, signal));
      }
      count++;
      if (count == limit) {
        return;
      }
    }
  }

  private boolean isAlertRecipient(MemberId subject) {
    return members.stream()
        .filter(member -> !member.equals(subject) && !isUnreachable(member))
        .limit(ALERT_RECIPIENTS)
        .anyMatch(self::equals);
  }

  private boolean isUnreachable(MemberId member) {
    return suspicions.contains(member) || subjects.isSilent(member);
  }

  private void evaluateAlerts(MemberId subject, long nowNanos, List<DetectorEffect> effects) {
    if (!subjects.outage.isWaiting() && hasEnoughAlerts(subject, nowNanos)) {
      suspect(subject, Suspicions.Ground.ALERTS, nowNanos, effects);
    } else {
      probeWithObservers(subject, nowNanos);
    }
  }

  /* Probes an alert's subject and its observers: an unreachable observer may count as alerting. */
  private void probeWithObservers(MemberId subject, long nowNanos) {
    probeTemporarily(subject, nowNanos);
    observersOf.apply(subject).forEach(observer -> probeTemporarily(observer, nowNanos));
  }

  private boolean hasEnoughAlerts(MemberId subject, long nowNanos) {
    SortedSet<MemberId> observing = observersOf.apply(subject);
    int reports =
        alerts.count(
            subject,
            observing,
            each -> subjects.isLongSilent(each, nowNanos),
            each -> stalls.abstains(each, subject),
            nowNanos);
    return reports >= ObserverRings.quorum(observing.size());
  }

  private void probeTemporarily(MemberId member, long nowNanos) {
    if (!member.equals(self)) {
      subjects.probeTemporarily(member, nowNanos);
    }
  }

  private void unsuspectIfAlertsEnded(
      MemberId subject, long nowNanos, List<DetectorEffect> effects) {
    if (suspicions.restsOnAlerts(subject)
        && !hasEnoughAlerts(subject, nowNanos)
        && suspicions.remove(subject)) {
      effects.add(new DetectorEffect.Unsuspect(subject));
    }
  }

  private void suspect(
      MemberId member, Suspicions.Ground ground, long nowNanos, List<DetectorEffect> effects) {
    SortedSet<MemberId> observing = observersOf.apply(member);
    boolean silent =
        ground == Suspicions.Ground.ALERTS
            && alerts.countReceived(member, observing, nowNanos)
                >= ObserverRings.quorum(observing.size());
    if (suspicions.add(member, ground, silent, nowNanos)) {
      effects.add(
          new DetectorEffect.Suspect(member, subjects.lastHeardNanos(member), silent, true));
    }
  }

  private void probeCoordinatorIfViewIsLate(long nowNanos, List<DetectorEffect> effects) {
    if (suspicions.overdueTimeouts(nowNanos) == 0 || subjects.outage.isWaiting()) {
      return;
    }
    // Keeps probing the suspects' observers: one counts as unreachable only while it is probed.
    suspicions.members().stream()
        .filter(suspicions::restsOnAlerts)
        .forEach(member -> probeWithObservers(member, nowNanos));
    suspicions.someWithoutView(nowNanos).forEach(member -> probeTemporarily(member, nowNanos));
    for (MemberId member : LateView.coordinatorsToProbe(members, self, suspicions, nowNanos)) {
      // A failover waits for this coordinator, so its stall grace ends, although its IPs then move.
      stalls.revoke(member);
      if (hasEnoughAlerts(member, nowNanos)) {
        suspect(member, Suspicions.Ground.NO_VIEW, nowNanos, effects);
      } else {
        probeWithObservers(member, nowNanos);
      }
    }
  }

  private void reviewSuspicions(long nowNanos, List<DetectorEffect> effects) {
    for (MemberId member : suspicions.members()) {
      unsuspectIfAlertsEnded(member, nowNanos, effects);
      if (suspicions.hasExpired(member, nowNanos)) {
        suspicions.remove(member);
        effects.add(new DetectorEffect.Unsuspect(member));
      } else if (suspicions.takeRepetition(member, nowNanos)) {
        boolean silent = suspicions.isSilent(member);
        effects.add(
            new DetectorEffect.Suspect(member, subjects.lastHeardNanos(member), silent, false));
      }
    }
  }

  private boolean beginVerification(MemberId member, long nowNanos, List<DetectorEffect> effects) {
    if (member.equals(self)
        || suspicions.contains(member)
        || refutedHints.isIgnored(member, nowNanos)) {
      return false;
    }
    probeTemporarily(member, nowNanos);
    ObservedMember subject = subjects.get(member);
    if (subject == null || subject.verification != null) {
      return false;
    }
    subject.verification = new Verification(subject.lastProbe, settings.verifyNanos(), nowNanos);
    continueVerification(member, subject, nowNanos, effects);
    return true;
  }

  void continueVerification(
      MemberId member, ObservedMember subject, long nowNanos, List<DetectorEffect> effects) {
    Verification running = subject.verification;
    if (running == null) {
      return;
    }
    switch (running.step(nowNanos)) {
      case WAIT -> {}
      case PROBE -> heartbeats.sendUrgent(member, subject, nowNanos, effects);
      case FAIL -> {
        subject.verification = null;
        suspect(member, Suspicions.Ground.CRASH, nowNanos, effects);
      }
    }
  }
}
