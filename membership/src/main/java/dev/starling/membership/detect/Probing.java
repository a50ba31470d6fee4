package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import java.util.List;

/**
 * Which datagrams the probes and their answers take. Two that observe each other need two in each
 * interval, not four: one of them asks; the other asks back with its answer, and is answered with
 * the next question. A member that waits too long for that asks by itself. After a lost or very
 * late question it goes on doing so for a while: on a busy host, two that ask have twice the
 * chances.
 */
final class Probing {
  private final MemberId self;
  private final DetectorSettings settings;
  private final Subjects subjects;
  private final Lease lease;

  Probing(MemberId self, DetectorSettings settings, Subjects subjects, Lease lease) {
    this.self = self;
    this.settings = settings;
    this.subjects = subjects;
    this.lease = lease;
  }

  /** Asks {@code subject}, which is {@code id}, for an answer at once. */
  void ask(MemberId id, Subject subject, long nowNanos, List<Effect> effects) {
    send(id, subject, false, nowNanos, effects);
  }

  /** Answers a probe: at once, with a question of our own, or with our next one. */
  void answer(MemberId from, Signal.Probe probe, long nowNanos, List<Effect> effects) {
    Subject subject = subjects.get(from);
    if (subject != null && !probe.patient()) {
      subject.questionArrived(settings.intervalNanos() / 2, nowNanos);
    }
    if (subject == null
        || subject.borrowed
        || !(probe.patient() || mayAskBack(from, subject, nowNanos))) {
      lease.acknowledged(from, probe.number(), nowNanos);
      effects.add(new Effect.Send(from, new Signal.Ack(probe.number())));
      return;
    }
    subject.owe(probe.number());
    if (!probe.patient()) {
      subject.asked(settings.intervalNanos() + settings.lateNanos(), nowNanos);
      send(from, subject, true, nowNanos, effects);
    }
  }

  private void send(
      MemberId to, Subject subject, boolean patient, long nowNanos, List<Effect> effects) {
    Signal.Probe probe = subjects.nextProbe(subject, patient, nowNanos);
    lease.acknowledged(to, probe.answered(), nowNanos);
    effects.add(new Effect.Send(to, probe));
  }

  private boolean mayAskBack(MemberId from, Subject subject, long nowNanos) {
    return !asksFirst(from) && subject.isReliable(nowNanos);
  }

  /* Of two members one does, and each of them knows which; of many, each is asked first by some. */
  private boolean asksFirst(MemberId other) {
    long both = self.node() ^ self.incarnation() ^ other.node() ^ other.incarnation();
    return (self.compareTo(other) < 0) == (Long.bitCount(both) % 2 == 0);
  }
}
