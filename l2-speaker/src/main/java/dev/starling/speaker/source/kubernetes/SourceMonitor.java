package dev.starling.speaker.source.kubernetes;

import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.time.Instants;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tells the core whether the API server is heard, and when the cluster last changed. */
final class SourceMonitor {
  static final long POLL_MILLIS = 250;

  private final Consumer<Event> events;
  private volatile long changedNanos = Instants.NEVER;
  private long heardNanos = Instants.NEVER;
  private @Nullable Event posted;

  SourceMonitor(Consumer<Event> events) {
    this.events = events;
  }

  /** A change has arrived, on any thread. */
  void changed() {
    changedNanos = System.nanoTime();
  }

  /** Posts the state if it has changed. For one thread. */
  void poll(boolean connected, OptionalLong heard) {
    // A server that refuses the watches still responds.
    heardNanos = connected ? heard.orElse(heardNanos) : heardNanos;
    var seen = new Event.SourceSeen(connected, heardNanos, changedNanos);
    if (!seen.equals(posted)) {
      posted = seen;
      events.accept(seen);
    }
  }
}
