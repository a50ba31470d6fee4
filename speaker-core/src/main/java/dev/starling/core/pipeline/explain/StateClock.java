package dev.starling.core.pipeline.explain;

import dev.starling.core.Note;
import dev.starling.core.SpeakerState;
import dev.starling.core.step.time.Instants;
import java.util.List;

/** Times the speaker's state and its lease, and turns each change into a log note. */
final class StateClock {
  private SpeakerState state = SpeakerState.SETTLING;
  private String why = "started";
  private long sinceNanos;
  private boolean leaseHeld = true;
  private long leaseNanos;

  StateClock(long nowNanos) {
    sinceNanos = nowNanos;
    leaseNanos = nowNanos;
  }

  SpeakerState state() {
    return state;
  }

  String why() {
    return why;
  }

  long ageMillis(long nowNanos) {
    return Instants.millisBetween(sinceNanos, nowNanos);
  }

  /** Sets the state, and returns a note if it has changed. */
  List<Note> update(SpeakerState next, String reason, long nowNanos) {
    why = reason;
    if (next == state) {
      return List.of();
    }
    var note =
        new Note.StateChanged(state, next, reason, Instants.millisBetween(sinceNanos, nowNanos));
    state = next;
    sinceNanos = nowNanos;
    return List.of(note);
  }

  /**
   * Sets whether the speaker has its lease, and returns a note if that has changed.
   *
   * @param changedNanos when that has changed, if it has
   * @param settled false suppresses the note, because the leases of members that have just met flap
   */
  List<Note> permit(boolean held, boolean settled, long changedNanos) {
    if (held == leaseHeld) {
      return List.of();
    }
    long nanos = Instants.later(changedNanos, leaseNanos);
    var note = new Note.LeaseChanged(held, Instants.millisBetween(leaseNanos, nanos));
    leaseHeld = held;
    leaseNanos = nanos;
    return settled ? List.of(note) : List.of();
  }
}
