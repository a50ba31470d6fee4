package dev.starling.speaker.apps.health;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.starling.settings.config.health.CheckProbe;
import dev.starling.speaker.apps.exec.Shortage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * One timer for all checks, and a thread for each run that is under way, so that a hung check
 * delays no other. A few runs get a thread of the system. Further ones get a virtual thread, which
 * costs only a few kilobytes while it waits. A host with few checks never starts their scheduler.
 */
final class CheckThreads {
  static final int PLATFORM_THREADS = 16;

  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("check-timer").factory());

  private static final ThreadFactory PLATFORM =
      Thread.ofPlatform().daemon().name("check").factory();

  private static final Executor RUNS =
      new ThreadPoolExecutor(
          0,
          PLATFORM_THREADS,
          1,
          MINUTES,
          new SynchronousQueue<>(),
          PLATFORM,
          (task, _) -> Thread.ofVirtual().name("check").start(task));

  /**
   * Nothing preempts a virtual thread. A TLS check reads files and computes for milliseconds, so
   * many of them would make other checks miss their deadlines.
   */
  private static final Executor TLS_RUNS = Executors.newCachedThreadPool(PLATFORM);

  static {
    TIMER.setRemoveOnCancelPolicy(true);
  }

  private CheckThreads() {}

  /** Starts a run of {@code probe}, which may block. */
  static Future<?> runAfter(long nanos, CheckProbe probe, Runnable task) {
    return TIMER.schedule(() -> run(probe, task), nanos, NANOSECONDS);
  }

  private static void run(CheckProbe probe, Runnable task) {
    try {
      (probe instanceof CheckProbe.Http http && http.tls() != null ? TLS_RUNS : RUNS).execute(task);
    } catch (OutOfMemoryError _) {
      // The system refuses a thread. That is no result of the check.
      var _ = runAfter(Shortage.PAUSE.toNanos(), probe, task);
    }
  }

  /** Repeats a task that does not block. */
  static Future<?> repeat(long nanos, Runnable task) {
    return TIMER.scheduleWithFixedDelay(task, nanos, nanos, NANOSECONDS);
  }
}
