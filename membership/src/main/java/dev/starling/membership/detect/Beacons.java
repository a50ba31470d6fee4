package dev.starling.membership.detect;

import dev.starling.membership.Beacon;
import dev.starling.membership.MemberId;
import java.util.List;

/**
 * Lets ICMP echo requests stand in for nine of ten heartbeats (decision 61). The reply shows that
 * the peer's host is in reach, and the peer's own request that its speaker runs. Neither wakes a
 * thread. When one is missing, the heartbeats resume at once and decide.
 */
final class Beacons {
  private static final int INTERVALS_PER_HEARTBEAT = 10;

  /** Most replies are there by then, and the thread's code is still in the CPU's caches. */
  private static final long EARLY_CHECK_NANOS = 400_000;

  private final MemberId self;
  private final DetectorSettings settings;
  private final Subjects subjects;
  private final Lease lease;
  private final Probing probing;
  private final HostProbes hostProbes;
  private final Suspicions suspicions;
  private boolean allowed;
  private boolean anySent;
  private boolean checkPending;
  private long roundNanos;
  private long checkNanos;
  private byte round;

  Beacons(
      MemberId self,
      DetectorSettings settings,
      Subjects subjects,
      Lease lease,
      Probing probing,
      HostProbes hostProbes,
      Suspicions suspicions) {
    this.self = self;
    this.settings = settings;
    this.subjects = subjects;
    this.lease = lease;
    this.probing = probing;
    this.hostProbes = hostProbes;
    this.suspicions = suspicions;
  }

  void allow(boolean beacons) {
    allowed = beacons;
  }

  /** Whether the socket is to be read. The peers' beacons would fill it during a pause. */
  boolean awaitsReplies() {
    return checkPending || (allowed && !anySent);
  }

  /** Sends the beacons of a round. */
  void send(long nowNanos, List<Effect> effects) {
    boolean punctual = allowed && nowNanos - roundNanos < 2 * settings.intervalNanos();
    roundNanos = nowNanos;
    checkNanos = nowNanos + EARLY_CHECK_NANOS;
    round++;
    anySent = false;
    for (var entry : subjects.entries()) {
      MemberId member = entry.getKey();
      Subject subject = entry.getValue();
      if (subject.beacons.begin(punctual && isCalm(member, subject, nowNanos), nowNanos)) {
        var beacon =
            new Beacon(
                Beacon.addressOf(member), Beacon.tagOf(self), subject.beacons.isOffering(), round);
        effects.add(new Effect.ProbeHost(member, beacon.number()));
        anySent = true;
      }
    }
    checkPending = anySent;
  }

  private boolean isCalm(MemberId member, Subject subject, long nowNanos) {
    return subject.echoes
        && subjects.hasGrace(subject)
        && subject.lastAck >= subject.beacons.heartbeatOwed
        && !subject.isAccusing(nowNanos)
        && !suspicions.contains(member);
  }

  /** Whether {@code member} needs no heartbeat in this round. One exchange serves both sides. */
  boolean replaceHeartbeat(MemberId member, Subject subject, long nowNanos) {
    int intervals = INTERVALS_PER_HEARTBEAT + (self.compareTo(member) < 0 ? -1 : 1);
    return subject.beacons.isResting()
        && nowNanos - subject.beacons.heartbeatNanos < intervals * settings.intervalNanos();
  }

  /** Takes a peer's beacon, or the reply to one of this member. */
  void read(Beacon beacon, long nowNanos) {
    boolean request = beacon.receiver() == Beacon.addressOf(self);
    for (var entry : subjects.entries()) {
      MemberId member = entry.getKey();
      Subject subject = entry.getValue();
      if (request && beacon.offer() && beacon.sender() == Beacon.tagOf(member)) {
        subject.beacons.offered(nowNanos);
      } else if (beacon.receiver() == Beacon.addressOf(member) && beacon.round() == round) {
        subject.beacons.replied();
      }
    }
  }

  /** Ends the round if its replies are there or late, and returns whether it did. */
  boolean check(long nowNanos, List<Effect> effects) {
    if (!checkPending || nowNanos - checkNanos < 0) {
      return false;
    }
    checkNanos = roundNanos + settings.lateNanos();
    for (Subject subject : subjects.all()) {
      if (subject.beacons.isSent() && !subject.beacons.hasReplied() && nowNanos - checkNanos < 0) {
        return false;
      }
    }
    checkPending = false;
    for (var entry : subjects.entries()) {
      MemberId member = entry.getKey();
      Subject subject = entry.getValue();
      if (subject.beacons.isSent()) {
        check(member, subject, nowNanos, effects);
      }
    }
    return true;
  }

  private void check(MemberId member, Subject subject, long nowNanos, List<Effect> effects) {
    BeaconPath path = subject.beacons;
    boolean wasResting = path.isResting();
    path.end(roundNanos);
    if (path.isResting()) {
      subject.heard(roundNanos);
    } else if (wasResting) {
      effects.add(new Effect.Knock(member));
      probing.ask(member, subject, nowNanos, effects);
    }
    if (path.hasReplied()) {
      roundTrip(member, subject, roundNanos);
    } else if (wasResting) {
      hostProbes.late(member, nowNanos, effects);
    }
    path.heartbeatOwed = subject.lastUrgentProbe;
  }

  /**
   * {@code member} has answered what was sent at {@code sentNanos}. That renews the lease at rest,
   * and for the two rounds that heartbeats need to confirm it again. Returns whether it did.
   */
  boolean roundTrip(MemberId member, Subject subject, long sentNanos) {
    BeaconPath path = subject.beacons;
    boolean renews =
        path.hasRested && sentNanos - path.restedNanos < 5 * settings.intervalNanos() / 2;
    if (renews) {
      lease.reached(member, sentNanos);
    }
    return renews;
  }

  /** How many peers get slow heartbeats. */
  int resting() {
    return (int) subjects.all().stream().filter(subject -> subject.beacons.isResting()).count();
  }

  /** The earlier of {@code elseNanos} and the next {@link #check}. */
  long nextNanos(long elseNanos) {

    return checkPending && checkNanos - elseNanos < 0 ? checkNanos : elseNanos;
  }
}
