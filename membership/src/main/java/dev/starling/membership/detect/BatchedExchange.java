package dev.starling.membership.detect;

/**
 * The heartbeats to one peer that reads them in batches. A <i>routine</i> heartbeat wakes no
 * thread: the peer reads it in its own round, and acknowledges it with that round's heartbeat.
 * After any irregularity the heartbeats are urgent, and bypass the batch. A lost, late or flooded
 * batch therefore costs wake-ups, and never the lease.
 */
final class BatchedExchange {
  /** The urgent heartbeats after an irregularity. */
  private static final int URGENT_ROUNDS = 3;

  /** One of this many heartbeats is urgent at rest, and so tests the peer's receiving thread. */
  private static final int TEST_ROUNDS = 200;

  /** The number of the last round's heartbeat. */
  long roundProbe;

  /** When the heartbeat of the peer's last round arrived. */
  long arrivedNanos;

  private int urgentRounds = URGENT_ROUNDS;
  private int routineRounds;
  private boolean missed;

  BatchedExchange(long nowNanos) {
    arrivedNanos = nowNanos;
  }

  /**
   * Decides on this round's heartbeat.
   *
   * @param pressing whether this member needs a reply before its next round
   */
  void beginRound(long lastAck, boolean pressing) {
    missed = lastAck < roundProbe && isRoutine();
    urgentRounds = lastAck < roundProbe ? URGENT_ROUNDS : Math.max(0, urgentRounds - 1);
    boolean urgent = urgentRounds > 0 || pressing || routineRounds == TEST_ROUNDS;
    routineRounds = urgent ? 0 : routineRounds + 1;
  }

  /** Makes this round's heartbeat routine, although acknowledgements may be late. */
  void beginRoutineRound() {
    missed = false;
    urgentRounds = 0;
    routineRounds = 1;
  }

  /** The peer has replied without a heartbeat, so it does not observe this member. */
  void acknowledgedAlone() {
    urgentRounds = URGENT_ROUNDS;
  }

  /** Whether this round's heartbeat is routine, so that no reply is due before the next round. */
  boolean isRoutine() {
    return routineRounds > 0;
  }

  /** Whether the last round's routine heartbeat has no acknowledgement. */
  boolean isMissed() {
    return missed;
  }
}
