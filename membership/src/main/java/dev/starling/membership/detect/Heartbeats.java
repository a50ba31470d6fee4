package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import java.util.List;

/**
 * Sends heartbeats and acknowledgements in as few datagrams as possible.
 *
 * <p>Two members that observe each other need two datagrams in each interval, not four. If both
 * read in batches, each sends one in its own round ({@link BatchedExchange}). Otherwise one of them
 * <i>leads</i>: it sends a heartbeat. The other replies with its own heartbeat, which carries the
 * acknowledgement and is acknowledged by the leader's next one. If the leader's heartbeat is
 * overdue, the other member sends on its own timer. After a lost or very late heartbeat it keeps
 * doing so for a while, because on a busy host two exchanges have twice the chance to succeed.
 */
final class Heartbeats {
  /** So few members cannot overload one another. */
  static final int SMALL_VIEW = 5;

  private final MemberId self;
  private final DetectorSettings settings;
  private final Subjects subjects;
  private final Lease lease;

  /**
   * Whether this member is starved, and has lost its lease since that began. Urgent heartbeats and
   * the probes of kernels cost several times as much as routine ones, and would keep a crowd
   * starved. Sending less can only shorten a lease.
   */
  private boolean overloaded;

  Heartbeats(MemberId self, DetectorSettings settings, Subjects subjects, Lease lease) {
    this.self = self;
    this.settings = settings;
    this.subjects = subjects;
    this.lease = lease;
  }

  /** Sends a heartbeat that the member {@code id} must acknowledge at once. */
  void sendUrgent(
      MemberId id, ObservedMember subject, long nowNanos, List<DetectorEffect> effects) {
    effects.add(new DetectorEffect.Send(id, next(id, subject, false, nowNanos)));
  }

  /** Decides which of this round's heartbeats are routine, in a view of so many members. */
  void beginRound(int members, long nowNanos) {
    boolean pressing = lease.isAgeing(nowNanos);
    boolean crowded = members > SMALL_VIEW && subjects.isStrained();
    subjects.crowded(crowded);
    overloaded = crowded && (overloaded || lease.untilNanos(nowNanos) - nowNanos <= 0);
    for (ObservedMember subject : subjects.all()) {
      if (subject.batched != null
          && overloaded
          && isMerelyLate(subject, subject.batched, nowNanos)) {
        subject.batched.beginRoutineRound();
      } else if (subject.batched != null) {
        subject.batched.beginRound(subject.lastAck, pressing || subject.kernel != null);
      }
    }
  }

  boolean isOverloaded() {
    return overloaded;
  }

  /* Only under a stall grace, whose timeout does not run before the kernel has been probed. */
  private boolean isMerelyLate(ObservedMember subject, BatchedExchange batched, long nowNanos) {
    long limitNanos = StarvationDetector.TIMEOUTS * settings.timeoutNanos();
    return subjects.hasGrace(subject)
        && subject.lastAck > 0
        && subject.kernel == null
        && nowNanos - subject.lastAckNanos < limitNanos
        && nowNanos - batched.arrivedNanos < limitNanos;
  }

  /** Sends the heartbeat of this round. */
  void sendInRound(
      MemberId id, ObservedMember subject, long nowNanos, List<DetectorEffect> effects) {
    BatchedExchange batched = subject.batched;
    boolean late = subject.kernel != null || (batched != null && batched.isMissed());
    if (late && subjects.needsPortProbes(subject)) {
      // The port probe goes first: a heartbeat would use up the peer's rate-limited ICMP error.
      effects.add(new DetectorEffect.Knock(id));
    }
    if (subject.isRoutine()) {
      effects.add(new DetectorEffect.SendRoutine(id, next(id, subject, true, nowNanos)));
    } else {
      sendUrgent(id, subject, nowNanos, effects);
    }
    if (batched != null) {
      batched.roundProbe = subject.lastProbe;
    }
  }

  /** Acknowledges a heartbeat: with an Ack, with an immediate heartbeat, or with our next one. */
  void acknowledge(MemberId from, Signal.Probe probe, long nowNanos, List<DetectorEffect> effects) {
    ObservedMember subject = subjects.get(from);
    if (subject != null && !probe.patient()) {
      subject.heartbeatArrived(settings.intervalNanos() / 2, nowNanos);
    }
    if (subject == null
        || subject.temporary
        || !(probe.patient() || subject.batched != null || mayFollow(from, subject, nowNanos))) {
      lease.acknowledged(from, probe.number(), nowNanos);
      effects.add(new DetectorEffect.Send(from, new Signal.Ack(probe.number())));
      return;
    }
    subject.deferAck(probe.number());
    if (probe.patient()) {
      return;
    }
    if (subject.batched == null) {
      subject.expectHeartbeat(settings.intervalNanos() + settings.lateNanos(), nowNanos);
    } else {
      subject.batched.arrivedNanos = nowNanos;
    }
    effects.add(new DetectorEffect.Send(from, next(from, subject, true, nowNanos)));
  }

  private Signal.Probe next(MemberId to, ObservedMember subject, boolean patient, long nowNanos) {
    Signal.Probe probe = subjects.nextProbe(subject, patient, nowNanos);
    lease.acknowledged(to, probe.answered(), nowNanos);
    return probe;
  }

  private boolean mayFollow(MemberId from, ObservedMember subject, long nowNanos) {
    return !leads(from) && subject.isReliable(nowNanos);
  }

  /*
   * Whether this member starts the heartbeat exchanges with the other. Both get the same result,
   * and the parity of their ids spreads that role evenly.
   */
  private boolean leads(MemberId other) {
    long both = self.node() ^ self.incarnation() ^ other.node() ^ other.incarnation();
    return (self.compareTo(other) < 0) == (Long.bitCount(both) % 2 == 0);
  }
}
