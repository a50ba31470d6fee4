package dev.starling.core.pipeline;

import dev.starling.core.Event;
import dev.starling.core.step.Part;
import dev.starling.core.step.RoutinePart;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.time.Instants;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Knows which parts an event or a deadline concerns, and visits only those.
 *
 * <p>In a short step, it lets each {@link RoutinePart} advance that has handled the event or whose
 * deadline has come. The step becomes a full one if such a part asks for that, or if the deadline
 * of any other part has come. Handlers run in the order of the parts. speaker-core/events.md lists
 * them, and {@code EventTableTest} checks that page.
 */
final class Agenda {
  /** A handler of the part with this position in the list. */
  private record Subscriber(int part, Subscriptions.Report<Event> handler) {}

  private final List<Part> parts;
  private final Map<Class<? extends Event>, List<Subscriber>> subscribers = new HashMap<>();

  /** The parts that have handled an event of this step, or whose deadline has come. */
  private final BitSet concerned = new BitSet();

  /** The parts that may have a deadline. The others get one only when a step visits them. */
  private final BitSet timed = new BitSet();

  Agenda(List<Part> parts) {
    this.parts = parts;
    for (int i = 0; i < parts.size(); i++) {
      parts.get(i).subscribe(subscriptionsOf(i));
    }
  }

  private Subscriptions subscriptionsOf(int part) {
    return new Subscriptions() {
      @Override
      public <E extends Event> void change(Class<E> kind, Change<E> handler) {
        report(
            kind,
            (event, nowNanos, out) -> {
              handler.handle(event, nowNanos, out);
              return true;
            });
      }

      @Override
      public <E extends Event> void report(Class<E> kind, Report<E> handler) {
        Report<Event> typed =
            (event, nowNanos, out) -> handler.handle(kind.cast(event), nowNanos, out);
        subscribers.computeIfAbsent(kind, _ -> new ArrayList<>()).add(new Subscriber(part, typed));
      }
    };
  }

  /** Passes an event to its handlers, and returns whether any of them has changed a fact. */
  boolean dispatch(Event event, long nowNanos, StepEffects out) {
    boolean changed = false;
    for (Subscriber each : subscribers.getOrDefault(event.getClass(), List.of())) {
      changed |= each.handler.handle(event, nowNanos, out);
      concerned.set(each.part);
      timed.set(each.part);
    }
    return changed;
  }

  /** Does the routine work of a short step, and returns whether a full step is needed. */
  boolean advance(long nowNanos, StepEffects out) {
    for (int i = timed.nextSetBit(0); i >= 0; i = timed.nextSetBit(i + 1)) {
      if (Instants.hasCome(deadlineOf(i), nowNanos)) {
        if (!(parts.get(i) instanceof RoutinePart)) {
          return true;
        }
        concerned.set(i);
      }
    }
    for (int i = concerned.nextSetBit(0); i >= 0; i = concerned.nextSetBit(i + 1)) {
      concerned.clear(i);
      if (parts.get(i) instanceof RoutinePart routine) {
        timed.set(i);
        if (routine.advance(nowNanos, out)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Records a full step, which has visited all parts. */
  void visitedAll() {
    concerned.clear();
    timed.set(0, parts.size());
  }

  /** Returns the earliest deadline of any part, or {@link Instants#NEVER}. */
  long deadlineNanos() {
    long next = Instants.NEVER;
    for (int i = timed.nextSetBit(0); i >= 0; i = timed.nextSetBit(i + 1)) {
      next = Instants.earlier(next, deadlineOf(i));
    }
    return next;
  }

  /* The time itself is not cached, because each busy period postpones the deadlines of probes. */
  private long deadlineOf(int part) {
    long nanos = parts.get(part).deadlineNanos();
    if (nanos == Instants.NEVER) {
      timed.clear(part);
    }
    return nanos;
  }
}
