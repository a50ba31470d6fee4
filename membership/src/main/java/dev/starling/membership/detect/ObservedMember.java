package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import org.jspecify.annotations.Nullable;

/** An observer's state for one member, the <i>subject</i>, to which it sends heartbeats. */
final class ObservedMember {
  /**
   * How long an observer sends heartbeats on its own timer, and not only in reply to the subject's,
   * after one of those was late. On a busy host, two independent exchanges are more likely to
   * succeed than one.
   */
  private static final long UNRELIABLE_NANOS = 10_000_000_000L;

  /** How many of our own pauses may extend one timeout. Otherwise a dead member could stay. */
  private static final int PAUSES_MAX = 2;

  /** While the subject stays silent, our alert is repeated in every third heartbeat round. */
  private static final int ALERT_ROUNDS = 3;

  final MemberId member;
  final RoundTrips roundTrips;

  /** Null unless both members read routine heartbeats in batches. */
  @Nullable BatchedExchange batched;

  /**
   * The time from which the subject's silence is measured: its last acknowledgement, or else the
   * start of the observation. A pause of this process moves it later, since that is no evidence
   * against the subject.
   */
  long lastAckNanos;

  /** When {@link #silent} was set. */
  long silentSinceNanos;

  /** The probes of its kernel; null until a heartbeat is late. */
  @Nullable KernelWatch kernel;

  /** Whether its kernel has ever replied to an echo request, and when that is tested next. */
  boolean echoes;

  long echoTestNanos;

  /** The echo requests sent to find out whether its kernel replies at all. */
  long echoTests;

  /** Whether the subject has just started and joined, and has a grace for its first reply. */
  boolean joining;

  /** Whether this member has joined the subject's group, and so grants it the grace at once. */
  boolean elder;

  /** Whether the subject is leaving the group, so that its silence gets no stall grace. */
  boolean leaving;

  /** How many of our own pauses were subtracted from the subject's present silence. */
  private int pauses;

  /** The number of the last heartbeat sent to it. */
  long lastProbe;

  /** The number of the last heartbeat that it must acknowledge at once. */
  long lastUrgentProbe;

  /** If it {@link #leads}, the deadline for its next heartbeat, with a little slack. */
  private long expectedByNanos;

  /**
   * Whether it starts each exchange, so that our heartbeats are replies; see {@link Heartbeats}.
   */
  private boolean leads;

  /**
   * Until this time, the observer sends heartbeats on its own timer and not only in reply to the
   * subject's, because one of those was late. Valid only if {@link #hasBeenLate}.
   */
  private long reliableFromNanos;

  private boolean hasBeenLate;

  /** Whether it missed {@link #expectedByNanos}, and has started no exchange since. */
  private boolean overdue;

  /** The number of the subject's heartbeat that our next heartbeat acknowledges, or 0. */
  private long pendingAck;

  /** The highest heartbeat number that the subject has acknowledged, or 0. */
  long lastAck;

  /** Whether it has been silent for the timeout. */
  boolean silent;

  /** Until when another member may still count our withdrawn alert. */
  long accusingUntilNanos;

  /** Whether we have ever alerted about it, so that {@link #accusingUntilNanos} is valid. */
  boolean hasAlerted;

  /** Heartbeat rounds since it fell silent. */
  private int roundsSilent;

  /** Whether an alert waits to be sent. An {@link OwnOutage} delays it. */
  boolean alertDue;

  /** When to stop probing it. Valid only if {@link #temporary}. */
  long temporaryUntilNanos;

  /** Whether we only test that this member is reachable, and are not one of its observers. */
  boolean temporary;

  /** The running verification of a crash hint, or null. */
  @Nullable Verification verification;

  /**
   * @param lastProbe the highest heartbeat number used for any member: one that is observed again
   *     must not get a number twice
   */
  ObservedMember(MemberId member, long lastProbe, RoundTrips roundTrips, long nowNanos) {
    this.member = member;
    this.roundTrips = roundTrips;
    this.lastProbe = lastProbe;
    lastUrgentProbe = lastProbe;
    lastAckNanos = nowNanos;
    echoTestNanos = nowNanos;
  }

  void beginBatches(long nowNanos) {
    if (batched == null && !temporary) {
      batched = new BatchedExchange(nowNanos);
      leads = false;
    }
  }

  /** Whether its next acknowledgement waits in the batch, so that its silence means nothing yet. */
  boolean isRoutine() {
    return batched != null && batched.isRoutine();
  }

  boolean isBeingVerified() {
    return verification != null;
  }

  /** Records its acknowledgement of the heartbeat {@code number}. */
  void answered(long number, long arrivedNanos) {
    roundTrips.answered(number, arrivedNanos);
    lastAck = number;
    lastAckNanos = arrivedNanos - lastAckNanos > 0 ? arrivedNanos : lastAckNanos;
    kernel = null;
    joining = false;
    pauses = 0;
  }

  /**
   * Subtracts our own pause of {@code nanos} from the subject's silence, at most twice. A stall
   * that began before the pause must end when it does for the other observers, so it only regains
   * the time for a reply.
   *
   * @param stallNanos the silence after which a stall grace has one timeout left
   */
  void discountPause(long nanos, long stallNanos, long nowNanos) {
    roundTrips.paused(nanos, nowNanos);
    if (pauses < PAUSES_MAX) {
      pauses++;
      boolean stalled = kernel != null && kernel.reportedPhase == Stall.Phase.STALLED;
      long shiftedNanos =
          lastAckNanos
              + (stalled ? Math.clamp(nowNanos - lastAckNanos - stallNanos, 0, nanos) : nanos);
      lastAckNanos = shiftedNanos - nowNanos > 0 ? nowNanos : shiftedNanos;
    }
  }

  /** Whether this member has paused since the subject's last acknowledgement. */
  boolean isInterrupted() {
    return pauses > 0;
  }

  /** Marks it as {@link #silent} if it has not answered for {@code timeoutNanos}. */
  void markSilentIfTimedOut(long nowNanos, long timeoutNanos) {
    if (!silent && nowNanos - lastAckNanos >= timeoutNanos) {
      silent = true;
      silentSinceNanos = nowNanos;
      roundsSilent = 0;
      alertDue = true;
    }
  }

  /** Counts a heartbeat round. An open alert is repeated in case it was lost. */
  void roundPassed() {
    if (silent && ++roundsSilent % ALERT_ROUNDS == 0) {
      alertDue = true;
    }
  }

  /** Returns how often the alert has been repeated. */
  int alertRepetitions() {
    return roundsSilent / ALERT_ROUNDS;
  }

  /** The subject has started an exchange, and must start the next within {@code periodNanos}. */
  void expectHeartbeat(long periodNanos, long nowNanos) {
    leads = true;
    expectedByNanos = nowNanos + periodNanos;
  }

  /** Returns true once if the subject fails to start an exchange in time. We then start them. */
  boolean takeOverdue(long nowNanos) {
    if (!leads || nowNanos - expectedByNanos < 0) {
      return false;
    }
    leads = false;
    overdue = true;
    return true;
  }

  /**
   * Handles a heartbeat that starts an exchange. If it is more than {@code toleranceNanos} overdue,
   * this observer sends on its own timer for a while. The tolerance keeps scheduling jitter from
   * doubling the heartbeats.
   */
  void heartbeatArrived(long toleranceNanos, long nowNanos) {
    if (overdue && nowNanos - expectedByNanos > toleranceNanos) {
      hasBeenLate = true;
      reliableFromNanos = nowNanos + UNRELIABLE_NANOS;
    }
    overdue = false;
  }

  /** Whether none of its heartbeats was late within {@link #UNRELIABLE_NANOS}. */
  boolean isReliable(long nowNanos) {
    return !hasBeenLate || nowNanos - reliableFromNanos >= 0;
  }

  /**
   * Whether to send this peer a heartbeat now. A peer that starts the exchanges gets one only when
   * it is late, and none is sent while the last may still wait in a congested queue.
   */
  boolean isDue(long nowNanos, DetectorSettings settings) {
    return (!leads || isLate(nowNanos, settings)) && !roundTrips.isWindowFull(nowNanos);
  }

  /** Whether its last acknowledgement is older than one and a half intervals. */
  private boolean isLate(long nowNanos, DetectorSettings settings) {
    return nowNanos - lastAckNanos > settings.intervalNanos() + settings.intervalNanos() / 2;
  }

  /** The earlier of {@code elseNanos} and the deadline that {@link #takeOverdue} tests. */
  long nextOverdueNanos(long elseNanos) {
    return leads && expectedByNanos - elseNanos < 0 ? expectedByNanos : elseNanos;
  }

  /** Lets our next heartbeat acknowledge its heartbeat {@code number}. */
  void deferAck(long number) {
    pendingAck = Math.max(pendingAck, number);
  }

  /** Returns the next heartbeat, and records it as sent. */
  Signal.Probe nextProbe(boolean patient, boolean strained, long nowNanos) {
    lastProbe++;
    roundTrips.sent(lastProbe, nowNanos);
    if (!patient) {
      lastUrgentProbe = lastProbe;
    }
    long answered = pendingAck;
    pendingAck = 0;
    return new Signal.Probe(lastProbe, lastAck, isAccusing(nowNanos), answered, patient, strained);
  }

  private boolean isAccusing(long nowNanos) {
    return hasAlerted && (silent || accusingUntilNanos - nowNanos > 0);
  }
}
