package dev.starling.membership.detect;

import org.jspecify.annotations.Nullable;

/** What an observer knows of one member that it probes. */
final class Subject {
  /** How long it is not relied on to ask after it was late. */
  private static final long DOUBT_NANOS = 10_000_000_000L;

  /** How many pauses of ours one silence may be longer for: more, and the dead would live on. */
  private static final int PAUSES_MAX = 2;

  /** An open alert is repeated in every third round. */
  private static final int ALERT_ROUNDS = 3;

  final RoundTrips roundTrips;

  /** When it last answered; at the start, when the watching began. */
  long lastAckNanos;

  /** When it fell {@link #silent}. */
  long silentSinceNanos;

  /** The probes of its kernel; null until a heartbeat is late. */
  @Nullable KernelWatch kernel;

  /** Whether its kernel has ever replied to an echo request, and when that is tested next. */
  boolean echoes;

  long echoTestNanos;

  /** How many such tests it has had. */
  long echoTests;

  /** Whether it has announced that it leaves, so that its silence is no stall. */
  boolean leaving;

  /** How many pauses of ours its silence has been forgiven. */
  private int pauses;

  /** The number of the last probe sent to it. */
  long lastProbe;

  /** The same of the last one that is to be answered at once. */
  long lastUrgentProbe;

  /** When it will have asked us again, if {@link #regular}: a little later than it should. */
  private long askedAgainNanos;

  /** Whether it asks first, and goes on doing so. */
  private boolean regular;

  /** Since when it is relied on again to ask in time; meaningful once it has not. */
  private long reliedOnNanos;

  private boolean hasBeenLate;

  /** Whether its question is overdue, and has not come. */
  private boolean awaited;

  /** Its own last probe that our next one is to answer, or 0. */
  private long owed;

  /** The highest number that it has acknowledged, or 0. */
  long lastAck;

  /** Whether it has been silent for the timeout. */
  boolean silent;

  /**
   * Until when an alert of ours may still be counted by somebody; meaningful once silent was set.
   */
  long accusingUntilNanos;

  /** Whether {@link #accusingUntilNanos} means anything. */
  boolean accused;

  /** Rounds of probes since it fell silent. */
  private int roundsSilent;

  /** Whether an alert is to be sent, as soon as this observer trusts its own silence. */
  boolean alertDue;

  /** For a roll call only: when to stop probing it. Not meaningful for one of ours. */
  long borrowedUntilNanos;

  /** Whether it is probed for a roll call and not as one of our own subjects. */
  boolean borrowed;

  /** Whether it lives after a hint that it has crashed; null where nobody asks. */
  @Nullable Verification verification;

  /**
   * @param lastProbe the highest number used for anybody so far: a member that we watch again must
   *     not see numbers that it has seen before
   */
  Subject(long lastProbe, RoundTrips roundTrips, long nowNanos) {
    this.roundTrips = roundTrips;
    this.lastProbe = lastProbe;
    lastUrgentProbe = lastProbe;
    lastAckNanos = nowNanos;
    echoTestNanos = nowNanos;
  }

  boolean isBeingVerified() {
    return verification != null;
  }

  /** It has answered the probe {@code number}. */
  void answered(long number, long nowNanos) {
    roundTrips.answered(number, nowNanos);
    lastAck = number;
    lastAckNanos = nowNanos;
    kernel = null;
    pauses = 0;
  }

  /** Of its silence {@code nanos} were ours. Twice in one silence they are left out of it. */
  void forgive(long nanos, long nowNanos) {
    roundTrips.paused(nanos, nowNanos);
    if (pauses < PAUSES_MAX) {
      pauses++;
      long forgiven = lastAckNanos + nanos;
      lastAckNanos = forgiven - nowNanos > 0 ? nowNanos : forgiven;
    }
  }

  /** Whether we have paused since it last answered. */
  boolean isInterrupted() {
    return pauses > 0;
  }

  /** Marks it as {@link #silent} if it has not answered for {@code timeoutNanos}. */
  void fallsSilent(long nowNanos, long timeoutNanos) {
    if (!silent && nowNanos - lastAckNanos >= timeoutNanos) {
      silent = true;
      silentSinceNanos = nowNanos;
      roundsSilent = 0;
      alertDue = true;
    }
  }

  /** Counts a round of probes. An open alert is repeated in case it was lost. */
  void roundPassed() {
    if (silent && ++roundsSilent % ALERT_ROUNDS == 0) {
      alertDue = true;
    }
  }

  /** Returns how often the alert has been repeated. */
  int alertRepetitions() {
    return roundsSilent / ALERT_ROUNDS;
  }

  /** It asks first, and is to ask again within {@code periodNanos}. */
  void asked(long periodNanos, long nowNanos) {
    regular = true;
    askedAgainNanos = nowNanos + periodNanos;
  }

  /** Whether it should have asked by now, and has not; from then on we ask by ourselves. */
  boolean isOverdue(long nowNanos) {
    if (!regular || nowNanos - askedAgainNanos < 0) {
      return false;
    }
    regular = false;
    awaited = true;
    return true;
  }

  /**
   * Takes the time of its question. One that was lost, or is more than {@code toleranceNanos}
   * overdue, makes it unreliable. Ordinary scheduling jitter must not double the heartbeats.
   */
  void questionArrived(long toleranceNanos, long nowNanos) {
    if (awaited && nowNanos - askedAgainNanos > toleranceNanos) {
      hasBeenLate = true;
      reliedOnNanos = nowNanos + DOUBT_NANOS;
    }
    awaited = false;
  }

  /** Whether it has asked in time lately. On a busy host each side had better ask by itself. */
  boolean isReliable(long nowNanos) {
    return !hasBeenLate || nowNanos - reliedOnNanos >= 0;
  }

  /** Whether it is to be asked in this round. One that asks first is asked with our answers. */
  boolean isDue(long nowNanos, DetectorSettings settings) {
    return (!regular || isLate(nowNanos, settings)) && !roundTrips.isWindowFull(nowNanos);
  }

  /** Whether an answer is missing: where something was lost, each side asks by itself. */
  private boolean isLate(long nowNanos, DetectorSettings settings) {
    return nowNanos - lastAckNanos > settings.intervalNanos() + settings.intervalNanos() / 2;
  }

  /** The earlier of {@code elseNanos} and when {@link #isOverdue} may be so. */
  long nextOverdueNanos(long elseNanos) {
    return regular && askedAgainNanos - elseNanos < 0 ? askedAgainNanos : elseNanos;
  }

  /** Its probe {@code number} is answered by our next one. */
  void owe(long number) {
    owed = Math.max(owed, number);
  }

  /** The next probe; see {@link Signal.Probe} for what it says. */
  Signal.Probe nextProbe(boolean patient, boolean strained, long nowNanos) {
    lastProbe++;
    roundTrips.sent(lastProbe, nowNanos);
    if (!patient) {
      lastUrgentProbe = lastProbe;
    }
    long answered = owed;
    owed = 0;
    return new Signal.Probe(lastProbe, lastAck, isAccusing(nowNanos), answered, patient, strained);
  }

  private boolean isAccusing(long nowNanos) {
    return accused && (silent || accusingUntilNanos - nowNanos > 0);
  }
}
