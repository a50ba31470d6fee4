package dev.starling.core.cluster;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.Note;
import dev.starling.core.step.time.Instants;
import java.util.List;

/** Tracks a drain, and decides when a terminating speaker leaves the group. */
public final class DrainState {
  /** The reason of a speaker that stands aside. */
  public static final String MEMBER_TOO_OLD = "a member is too old";

  /**
   * How long a drained speaker stays in the group, so that a peer that will be alone can probe its
   * witness first.
   */
  private static final long LINGER_NANOS = 100_000_000L;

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
    return reason + (drained ? "; drained" : "; handing over");
  }

  public boolean hasLeft() {
    return left;
  }

  /** Sets the configuration's reason for a drain, which is empty if it wants none. */
  public void update(String wanted, long nowNanos) {
    String next = leaving ? "told to end" : wanted;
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
