package dev.starling.speaker.connections.kernel;

import dev.starling.core.Event;
import dev.starling.core.connections.balance.FinalDrains;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.step.time.Instants;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes each plan through {@link FinalDrains}, and again when such a drain ends. Its thread starts
 * with the first one.
 */
public final class FinalDrainTimer implements Consumer<Event.PlanChanged> {
  private final FinalDrains drains = new FinalDrains();
  private final Routine routine = new Routine();
  private final Consumer<Event.PlanChanged> target;
  private Event.@Nullable PlanChanged plan;
  private boolean started;

  public FinalDrainTimer(Consumer<Event.PlanChanged> target) {
    this.target = target;
  }

  /** Takes the events that the previous speaker has left, before the first plan. */
  public synchronized void restore(Event event) {
    if (event instanceof Event.KernelReported(KernelReport.Recalled(var memory))) {
      drains.recall(memory);
    }
  }

  @Override
  public synchronized void accept(Event.PlanChanged next) {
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
