package dev.starling.speaker.serve.control;

import dev.starling.core.Event;
import dev.starling.core.Plan;
import dev.starling.status.control.ControlRequest;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes plans on, and adds the operator's drain to the reason that a plan already has. */
final class DrainSwitch {
  private final Consumer<Event.PlanChanged> loop;
  private Event.@Nullable PlanChanged last;
  private boolean drained;

  DrainSwitch(Consumer<Event.PlanChanged> loop) {
    this.loop = loop;
  }

  synchronized void post(Event.PlanChanged change) {
    last = change;
    loop.accept(drained ? withDrain(change) : change);
  }

  /** Returns whether the state has changed. */
  synchronized boolean set(boolean wanted) {
    if (drained == wanted) {
      return false;
    }
    drained = wanted;
    if (last != null) {
      post(last);
    }
    return true;
  }

  private static Event.PlanChanged withDrain(Event.PlanChanged change) {
    Plan plan = change.plan();
    String reason =
        plan.drain().isEmpty()
            ? ControlRequest.REASON
            : plan.drain() + ", " + ControlRequest.REASON;
    return change.withPlan(new Plan(plan.expected(), plan.services(), reason, plan.voteOnly()));
  }
}
