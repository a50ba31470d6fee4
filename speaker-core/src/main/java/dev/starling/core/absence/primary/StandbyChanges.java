package dev.starling.core.absence.primary;

import dev.starling.core.Effect;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.absence.primary.protocol.Redundancy;
import dev.starling.core.absence.primary.protocol.Redundancy.Mode;
import dev.starling.core.absence.primary.protocol.Redundancy.Outcome;
import dev.starling.core.step.StepEffects;
import java.util.function.LongSupplier;

/**
 * Has the {@code onStandbyChange} of one service run when its {@link Redundancy} asks for that, and
 * hands the result back. Each run has a serial number, so that the end of a killed command does not
 * pass for that of the next.
 */
final class StandbyChanges {
  /** That of the running command, or 0. */
  private long serial;

  private Outcome outcome = Outcome.NONE;

  void ended(PrimaryReport.StandbyChangeEnded end) {
    if (end.serial() == serial) {
      serial = 0;
      outcome = end.succeeded() ? Outcome.SUCCEEDED : Outcome.FAILED;
    }
  }

  /** Returns the end of the last command, once. */
  Outcome takeOutcome() {
    Outcome taken = outcome;
    outcome = Outcome.NONE;
    return taken;
  }

  /** Starts or kills the command, so that it runs just while the state says so. */
  void follow(String service, Mode running, LongSupplier serials, StepEffects out) {
    if (running == Mode.UNKNOWN && serial != 0) {
      out.frame(new Effect.ServePrimaries(new PrimaryRequest.CancelStandbyChange(serial)));
      serial = 0;
    } else if (running != Mode.UNKNOWN && serial == 0) {
      serial = serials.getAsLong();
      var request = new PrimaryRequest.StandbyChange(serial, service, running == Mode.REPLICATED);
      out.frame(new Effect.ServePrimaries(request));
    }
  }
}
