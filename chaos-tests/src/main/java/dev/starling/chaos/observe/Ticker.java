package dev.starling.chaos.observe;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Posix;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/** Runs a job at a fixed rate, on a thread of raised priority inside a namespace. */
public final class Ticker implements AutoCloseable {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  private final Thread thread;
  private volatile boolean open = true;

  /** Starts at once. The job gets the number of its run, from 0. */
  public Ticker(Namespace namespace, String purpose, Duration interval, LongConsumer job) {
    thread = namespace.start(purpose, () -> repeat(interval.toNanos(), job));
  }

  /** Returns when the last run has ended. */
  @Override
  public void close() {
    open = false;
    LockSupport.unpark(thread);
    try {
      if (!thread.join(STOP_LIMIT)) {
        throw new LabException("the thread " + thread.getName() + " did not end");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void repeat(long intervalNanos, LongConsumer job) {
    Posix.hurry();
    long due = System.nanoTime();
    for (long run = 0; open; run++) {
      job.accept(run);
      // A late run is not made up for: a burst would count one stall of this thread many times.
      due = Math.max(due + intervalNanos, System.nanoTime());
      while (open && System.nanoTime() - due < 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
    }
  }
}
