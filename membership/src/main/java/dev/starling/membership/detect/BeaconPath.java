package dev.starling.membership.detect;

/**
 * Whether beacons replace the heartbeats between this member and one other.
 *
 * <pre>
 * paused → testing ─ 20 prompt replies → offering ⇄ resting (the peer offers too)
 * </pre>
 *
 * Any loss or delay pauses the beacons, and the peer then misses the offers.
 */
final class BeaconPath {
  private static final int TEST_ROUNDS = 20;

  /** Longer than the peer's shortest pause and its test. */
  private static final int UNRETURNED_MAX = 200;

  private static final int STABLE_ROUNDS = 100;
  private static final long PAUSE_NANOS = 2_000_000_000L;

  /** A firewall that limits the rate of ICMP is tested once in eight minutes. */
  private static final int DOUBLINGS_MAX = 8;

  /** When the last sealed heartbeat came. */
  long heartbeatNanos;

  /** The last heartbeat that must have been answered by the next round. */
  long heartbeatOwed;

  /** The last round that needed no heartbeat; meaningful if {@link #hasRested}. */
  long restedNanos;

  boolean hasRested;

  private long resumeNanos;
  private int replies;
  private int unreturned;
  private int doublings;
  private boolean awaitsPeer;
  private boolean sent;
  private boolean replied;
  private boolean offered;
  private boolean resting;

  BeaconPath(long nowNanos) {
    resumeNanos = nowNanos + PAUSE_NANOS;
    heartbeatNanos = nowNanos;
  }

  /** Starts a round, and returns whether it has a beacon. */
  boolean begin(boolean calm, long nowNanos) {
    if (!calm && nowNanos - resumeNanos >= 0) {
      pause(PAUSE_NANOS, nowNanos);
    }
    replied = false;
    sent = nowNanos - resumeNanos >= 0;
    return sent;
  }

  boolean isSent() {
    return sent;
  }

  boolean isOffering() {
    return replies >= TEST_ROUNDS;
  }

  boolean isResting() {
    return resting;
  }

  boolean hasReplied() {
    return replied;
  }

  void replied() {
    replied = true;
  }

  void offered(long nowNanos) {
    offered = true;
    if (awaitsPeer) {
      awaitsPeer = false;
      resumeNanos = nowNanos;
    }
  }

  /** Ends the round whose beacon left at {@code sentNanos}. */
  void end(long sentNanos) {
    resting = replied && offered && isOffering();
    sent = false;
    offered = false;
    replies = Math.min(replies + 1, STABLE_ROUNDS);
    unreturned = resting ? 0 : unreturned + 1;
    if (resting) {
      hasRested = true;
      restedNanos = sentNanos;
      doublings = replies == STABLE_ROUNDS ? 0 : doublings;
    } else if (!replied) {
      pause(PAUSE_NANOS << doublings, sentNanos);
      doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
    } else if (unreturned == UNRETURNED_MAX) {
      pause(PAUSE_NANOS << DOUBLINGS_MAX, sentNanos);
      awaitsPeer = true;
    }
  }

  private void pause(long nanos, long nowNanos) {
    resumeNanos = nowNanos + nanos;
    replies = 0;
    unreturned = 0;
    resting = false;
    awaitsPeer = false;
  }
}
