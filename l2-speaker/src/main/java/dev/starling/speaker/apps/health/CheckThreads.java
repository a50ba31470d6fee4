package dev.starling.speaker.apps.health;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.starling.speaker.apps.exec.Shortage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;

/** One timer for all checks, and a thread for each run that is under way. */
final class CheckThreads {
  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("check-timer").factory());

  /** The number of checks limits it: a hung one must not delay another. */
  private static final Executor RUNS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("check").factory());

  static {
    TIMER.setRemoveOnCancelPolicy(true);
  }

  private CheckThreads() {}

  /** Runs a task that may block. */
  static Future<?> runAfter(long nanos, Runnable task) {
    return TIMER.schedule(() -> run(task), nanos, NANOSECONDS);
  }

  private static void run(Runnable task) {
    try {
      RUNS.execute(task);
    } catch (OutOfMemoryError _) {
      // The system refuses a thread. That is no result of the check.
      var _ = runAfter(Shortage.PAUSE.toNanos(), task);
    }
  }

  /** Repeats a task that does not block. */
  static Future<?> repeat(long nanos, Runnable task) {
    return TIMER.scheduleWithFixedDelay(task, nanos, nanos, NANOSECONDS);
  }
}
