package dev.starling.speaker.feature.balance;

import dev.starling.core.Event;
import dev.starling.core.connections.balance.FinalDrains;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.step.time.Instants;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.routine.Routine;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes each plan through {@link FinalDrains}, and again when such a drain ends. Its thread starts
 * with the first one.
 */
final class FinalDrainTimer implements FeatureEdge {
  private final FinalDrains drains = new FinalDrains();
  private final Routine routine = new Routine();
  private Consumer<Event.PlanChanged> target = _ -> {};
  private Event.@Nullable PlanChanged plan;
  private boolean started;

  @Override
  public synchronized Consumer<Event.PlanChanged> amendPlans(Consumer<Event.PlanChanged> next) {
    target = next;
    return this::accept;
  }

  @Override
  public synchronized void restore(Event event) {
    if (event instanceof Event.KernelReported(KernelReport.Recalled(var memory))) {
      drains.recall(memory);
    }
  }

  private synchronized void accept(Event.PlanChanged next) {
    plan = next;
    target.accept(drains.apply(next, System.nanoTime()));
    if (drains.deadlineNanos() != Instants.NEVER) {
      if (!started) {
        started = true;
        routine.startOptional("final-drains", this::turn);
      }
      routine.wake();
    }
  }

  private synchronized long turn() {
    if (plan != null && Instants.hasCome(drains.deadlineNanos(), System.nanoTime())) {
      accept(plan);
    }
    long end = drains.deadlineNanos();
    return end == Instants.NEVER ? Routine.UNTIL_WOKEN : end - System.nanoTime();
  }
}
