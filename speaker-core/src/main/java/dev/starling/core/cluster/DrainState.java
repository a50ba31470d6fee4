package dev.starling.core.cluster;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.Note;
import dev.starling.core.step.time.Instants;
import java.util.List;

/**
 * Follows this speaker's <i>drain</i>, in which it hands its IPs to other nodes, and decides when a
 * speaker that must end leaves the group.
 *
 * <p>Suppose that n1 is told to stop. If it left at once, its IPs would be unanswered until n2 had
 * claimed them. So n1 first describes itself as draining, and leaves only after the handover
 * ({@link #handedOver}). It then lingers for 0.1 s. In a pair, n2 is about to be alone, and a lone
 * speaker may serve only while its witness (usually the router) answers; the lingering gives n2
 * time for that probe.
 *
 * <p>A drain that the settings or the operator ask for is the same without the leaving, and may be
 * cancelled. A final drain cannot. See {@code DrainStateTest} and {@code SpeakerDrainTest}.
 */
public final class DrainState {
  /** The reason of a speaker that drains because a member's release may elect by other rules. */
  public static final String MEMBER_TOO_OLD = "a member is too old";

  /** The reason of a speaker that drains because it stops. */
  public static final String STOPPING = "told to end";

  /** The reason of a speaker whose settings ask for the drain. */
  public static final String SETTING = "drain: true";

  /**
   * How long a drained speaker stays in the group, so that a peer that will be alone can probe its
   * witness first.
   */
  private static final long LINGER_NANOS = 100_000_000L;

  /** Why the speaker drains; empty if it does not. */
  private String reason = "";

  private boolean leaving;
  private boolean drained;
  private boolean left;
  private long beganNanos;
  private long leaveNanos = NEVER;

  /** Starts the final drain, after which the speaker leaves the group. */
  public void leave() {
    leaving = true;
  }

  public boolean isLeaving() {
    return leaving;
  }

  public boolean isDraining() {
    return !reason.isEmpty();
  }

  /** Returns the reason and the progress of the drain, for the status. */
  public String describe() {
    return new DrainReport(List.of(reason), !drained).encode();
  }

  public boolean hasLeft() {
    return left;
  }

  /** Sets the configuration's reason for a drain, which is empty if it wants none. */
  public void update(String wanted, long nowNanos) {
    String next = leaving ? STOPPING : wanted;
    if (!next.isEmpty() && reason.isEmpty()) {
      beganNanos = nowNanos;
      drained = false;
    }
    reason = next;
  }

  /** Marks the handover as finished. Returns a log note, but only at the first call of a drain. */
  public List<Note> handedOver(int missedAcks, int unowned, long nowNanos) {
    if (drained) {
      return List.of();
    }
    drained = true;
    return List.of(
        new Note.DrainFinished(missedAcks, unowned, Instants.millisBetween(beganNanos, nowNanos)));
  }

  /** Whether the speaker must leave the group now. Returns true only once. */
  public boolean leaveIfDue(boolean alone, long nowNanos) {
    if (leaving && drained && leaveNanos == NEVER && !left) {
      leaveNanos = alone ? nowNanos : nowNanos + LINGER_NANOS;
    }
    if (!Instants.hasCome(leaveNanos, nowNanos)) {
      return false;
    }
    return leaveAtOnce();
  }

  /** Marks the speaker as gone without any wait. Returns true only once. */
  public boolean leaveAtOnce() {
    boolean first = !left;
    left = true;
    leaveNanos = NEVER;
    return first;
  }

  public long deadlineNanos() {
    return leaveNanos;
  }
}
