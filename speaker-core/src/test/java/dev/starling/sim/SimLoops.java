package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.Speaker;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The event loops of the simulated speakers. A step takes no time, unless the loop is starved. */
final class SimLoops {
  private static final long MS = 1_000_000;

  /** The loop of a real speaker looks at its permit at least this often. */
  private static final long LOOK_NANOS = 25 * MS;

  private static final long BEHIND_NANOS = 500 * MS;

  private record Waiting(Event event, long sinceNanos, long arrivedNanos) {}

  private record Starvation(long stepNanos, long untilNanos) {}

  /** Cores that all busy loops share equally, and what a step and a message take of one. */
  record SharedCpu(int cores, long stepNanos, long messageNanos) {}

  /** The steps that a loop on a busy host manages before it loses its core. */
  private static final int STEPS_PER_SLICE = 16;

  private final SplittableRandom waits = new SplittableRandom(0);
  private final Cluster cluster;
  private final Map<SimNode, Starvation> starved = new HashMap<>();

  /** The queue of each loop that is in a slow step. */
  private final Map<SimNode, Queue<Waiting>> busy = new HashMap<>();

  /** The longest wait for a core on each busy host, in ms, whichever speaker runs there. */
  final Map<Integer, Long> slowHosts = new HashMap<>();

  @Nullable SharedCpu cpu;

  /** How much of {@link #cpu} the speakers have used. */
  long spentNanos;

  private long messages;

  /** Hears of each speaker that starts. */
  Consumer<SimNode> onStart = _ -> {};

  SimLoops(Cluster cluster) {
    this.cluster = cluster;
  }

  void start(SimNode node) {
    onStart.accept(node);
    look(node);
  }

  /** For {@code millis}, each step takes {@code stepMillis}. The heartbeats stay on time. */
  void starve(SimNode node, long stepMillis, long millis) {
    cluster.say("each step of " + node.name + " takes " + stepMillis + " ms, for " + millis);
    starved.put(node, new Starvation(stepMillis * MS, cluster.nowNanos() + millis * MS));
  }

  void post(SimNode node, Event event) {
    post(node, event, cluster.nowNanos());
  }

  /** A frame arrives now. It waits in the capture while the process is paused. */
  void capture(SimNode node, Event frame) {
    long arrivedNanos = cluster.nowNanos();
    cluster.whenAwake(node, () -> post(node, frame, arrivedNanos));
  }

  void post(SimNode node, Event event, long arrivedNanos) {
    var waiting = new Waiting(event, cluster.nowNanos(), arrivedNanos);
    Queue<Waiting> queue = busy.get(node);
    if (queue != null) {
      queue.add(waiting);
    } else if (slowHosts.getOrDefault(node.index, 0L) > 0) {
      busy.put(node, new ArrayDeque<>(List.of(waiting)));
      cluster.timeline.in(waitNanos(node), () -> cluster.whenAwake(node, () -> turn(node, 1)));
    } else if (stepNanos(node) == 0 && cpu == null) {
      step(node, event, arrivedNanos);
    } else {
      busy.put(node, new ArrayDeque<>(List.of(waiting)));
      turn(node, 1);
    }
  }

  /** How long a thread of this speaker waits for a core this time. */
  long waitNanos(SimNode node) {
    long millis = slowHosts.getOrDefault(node.index, 0L);
    return millis == 0 ? 0 : 1 + waits.nextLong(millis * MS);
  }

  private long stepNanos(SimNode node) {
    Starvation known = starved.get(node);
    return known != null && known.untilNanos - cluster.nowNanos() > 0 ? known.stepNanos : 0;
  }

  private void turn(SimNode node, int steps) {
    Queue<Waiting> queue = Objects.requireNonNull(busy.get(node));
    Waiting next = queue.poll();
    messages = 1;
    while (next != null && node.defer(next.event, next.arrivedNanos, cluster.nowNanos())) {
      next = queue.poll();
      messages++;
    }
    if (next == null) {
      busy.remove(node);
      if (messages > 1) {
        wakeSpeaker(node);
      }
      return;
    }
    if (cluster.nowNanos() - next.sinceNanos > BEHIND_NANOS) {
      node.tell(Speaker::fellBehind);
    }
    step(node, next.event, next.arrivedNanos);
    long nanos = stepNanos(node) + spend() + (steps % STEPS_PER_SLICE == 0 ? waitNanos(node) : 0);
    Runnable end =
        () -> {
          node.tell(speaker -> speaker.worked(nanos));
          if (cpu != null) {
            // The work has moved the deadline, and an early step would be charged as real work.
            wakeSpeaker(node);
          }
          turn(node, steps + 1);
        };
    cluster.timeline.in(nanos, () -> cluster.whenAwake(node, end));
  }

  /** Returns how long the last step and its messages take on the shared cores. */
  private long spend() {
    if (cpu == null) {
      return 0;
    }
    long nanos = cpu.stepNanos + messages * cpu.messageNanos;
    spentNanos += nanos;
    return nanos * Math.max(cpu.cores, busy.size()) / cpu.cores;
  }

  /* Any event that waits also tells the time. */
  private void timePassed(SimNode node) {
    if (!busy.containsKey(node) || busy.get(node).isEmpty()) {
      post(node, new Event.TimePassed());
    }
  }

  private void step(SimNode node, Event event, long arrivedNanos) {
    boolean held = node.hasLease(cluster.nowNanos());
    if (held != node.leaseHeld) {
      node.leaseHeld = held;
      long sinceNanos = held ? cluster.nowNanos() : node.detector.leaseUntilNanos();
      cluster.act(node, node.step(new Event.LeaseChanged(held), sinceNanos, cluster.nowNanos()));
    }
    List<Effect> effects = node.step(event, arrivedNanos, cluster.nowNanos());
    for (Effect effect : effects) {
      messages += effect instanceof Effect.Send ? 1 : 0;
      messages += effect instanceof Effect.Broadcast ? cluster.nodes.size() : 0;
    }
    cluster.act(node, effects);
    if (cpu == null) {
      wakeSpeaker(node);
    }
    if (event instanceof Event.ViewInstalled(var view)) {
      node.detector.viewTaken(view.members(), cluster.nowNanos());
      step(node, new Event.TimePassed(), cluster.nowNanos());
    }
  }

  private void look(SimNode node) {
    if (node.alive) {
      cluster.timeline.in(LOOK_NANOS, () -> cluster.whenAwake(node, () -> lookNow(node)));
    }
  }

  private void lookNow(SimNode node) {
    if (node.hasLease(cluster.nowNanos()) != node.leaseHeld) {
      timePassed(node);
    }
    look(node);
  }

  private void wakeSpeaker(SimNode node) {
    long deadline = node.speaker.nextDeadlineNanos();
    if (deadline != Long.MAX_VALUE && deadline != node.speakerWakeNanos) {
      node.speakerWakeNanos = deadline;
      cluster.timeline.at(
          deadline,
          () -> {
            if (node.speakerWakeNanos == deadline) {
              cluster.whenAwake(
                  node,
                  () -> {
                    node.speakerWakeNanos = cluster.nowNanos() - 1;
                    timePassed(node);
                  });
            }
          });
    }
  }
}
