package dev.starling.speaker.announce.bgp;

import dev.starling.core.Effect;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Brings the core's desired routes to the routers, and reports the sessions. Thread-safe. */
public interface BgpBackend {
  /** Adds a listener for each new report. It runs on the backend's thread, and must not block. */
  void listen(Consumer<BgpReport> listener);

  /** Sets {@code restartGrace}, and the test of whether the speaker has settled. */
  void configureRestart(Duration grace, BooleanSupplier settled);

  /** Replaces the desired state. Does not block. */
  void apply(Effect.SetRoutes request);

  /** Returns the latest state. */
  BgpReport report();

  /** Whether {@link #beginStop} or {@link #beginRestart} was called. */
  boolean isStopping();

  /**
   * Withdraws all routes in the background. If the connection needed for that is down, it waits up
   * to {@code limit} for it to return.
   */
  void beginStop(Duration limit);

  /**
   * Begins a restart in the background. Routes that the routers can keep until the next speaker
   * process runs are not withdrawn.
   */
  void beginRestart();

  /** Waits until {@link #beginStop} or {@link #beginRestart} has finished or timed out. */
  void awaitStop() throws InterruptedException;
}
