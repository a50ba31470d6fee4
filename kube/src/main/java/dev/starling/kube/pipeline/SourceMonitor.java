package dev.starling.kube.pipeline;

import dev.starling.core.Event;
import dev.starling.core.step.time.Instants;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the core whether the API server is heard, and when the cluster last changed.
 *
 * <p>Suppose that n1 loses the API server, and a Service's Pods then move to n2. By its old plan n1
 * still owns the IP, and by the new one n2 does. The core's {@code StalePlans} makes n1 yield, but
 * a plan does not show its age. Without these reports n1 could not tell a quiet cluster from a lost
 * connection, and both nodes would answer for the IP.
 *
 * <p>A response counts only while the watches work, since a server that refuses them brings no
 * changes. {@code SourceMonitorTest} shows that, and that only news is posted.
 */
final class SourceMonitor {
  /** Each post costs the core a step, so the news of this time are posted together. */
  static final long GATHER_MILLIS = 250;

  private final Consumer<Event> events;
  private final LongConsumer schedulePoll;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile long changedNanos = Instants.NEVER;
  private long heardNanos = Instants.NEVER;
  private @Nullable Event posted;

  /** {@code schedulePoll} has {@link #poll} called after so many milliseconds. */
  SourceMonitor(Consumer<Event> events, LongConsumer schedulePoll) {
    this.schedulePoll = schedulePoll;
    this.events = events;
  }

  /** A change has arrived, on any thread. */
  void changed() {
    changedNanos = System.nanoTime();
    pollSoon();
  }

  /** The connection's state may have changed. Any thread may call it. */
  void pollSoon() {
    if (scheduled.compareAndSet(false, true)) {
      long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
      schedulePoll.accept(GATHER_MILLIS - Math.floorMod(nowMillis, GATHER_MILLIS));
    }
  }

  /** Posts the state if it has changed. For one thread. */
  void poll(BooleanSupplier isConnected, Supplier<OptionalLong> lastHeard) {
    // Before the reads, so that a later change schedules another poll.
    scheduled.set(false);
    boolean connected = isConnected.getAsBoolean();
    // A server that refuses the watches still responds.
    heardNanos = connected ? lastHeard.get().orElse(heardNanos) : heardNanos;
    var seen = new Event.SourceSeen(connected, heardNanos, changedNanos);
    if (!seen.equals(posted)) {
      posted = seen;
      events.accept(seen);
    }
  }
}
