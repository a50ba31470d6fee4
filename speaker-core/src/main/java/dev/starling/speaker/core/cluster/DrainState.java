package dev.starling.speaker.core.cluster;

import static dev.starling.speaker.core.time.Instants.NEVER;

import dev.starling.speaker.core.Note;
import dev.starling.speaker.core.time.Instants;
import java.util.List;

/** Tracks a drain, and decides when a terminating speaker leaves the group. */
public final class DrainState {
  /** How long a speaker stays after it handed over: the last of two must have asked its witness. */
  private static final long LINGER_NANOS = 100_000_000L;

  private String why = "";
  private boolean leaving;
  private boolean drained;
  private boolean left;
  private long beganNanos;
  private long leaveNanos = NEVER;

  /** The speaker is to end. */
  public void leave() {
    leaving = true;
  }

  public boolean isLeaving() {
    return leaving;
  }

  public boolean isDraining() {
    return !why.isEmpty();
  }

  /** The reason of the drain, and how far it is. */
  public String describe() {
    return why + (drained ? "; drained" : "; handing over");
  }

  public boolean hasLeft() {
    return left;
  }

  /** Why the configuration wants a drain now; empty if it does not. */
  public void update(String wanted, long nowNanos) {
    String next = leaving ? "told to end" : wanted;
    if (!next.isEmpty() && why.isEmpty()) {
      beganNanos = nowNanos;
      drained = false;
    }
    why = next;
  }

  /** Handing over is in effect: a note, the first time. */
  public List<Note> handedOver(int unconfirmed, int unowned, long nowNanos) {
    if (drained) {
      return List.of();
    }
    drained = true;
    return List.of(
        new Note.DrainFinished(unconfirmed, unowned, Instants.millisBetween(beganNanos, nowNanos)));
  }

  /** Whether to leave now; said once. */
  public boolean leaveIfDue(boolean alone, long nowNanos) {
    if (leaving && drained && leaveNanos == NEVER && !left) {
      leaveNanos = alone ? nowNanos : nowNanos + LINGER_NANOS;
    }
    if (!Instants.hasCome(leaveNanos, nowNanos)) {
      return false;
    }
    return leaveAtOnce();
  }

  /** Leaves without having been in a group; said once. */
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
