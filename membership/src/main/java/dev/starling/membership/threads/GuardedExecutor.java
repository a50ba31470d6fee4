package dev.starling.membership.threads;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs tasks on one daemon thread, and reports every exception as a fatal error. A plain scheduled
 * executor would swallow it and stop repeating the task. Tasks that arrive after {@link #close} are
 * discarded.
 */
public final class GuardedExecutor implements Executor, AutoCloseable {
  private final ScheduledThreadPoolExecutor thread;
  private final Consumer<Throwable> fatalErrors;

  public GuardedExecutor(String threadName, Consumer<Throwable> fatalErrors) {
    this.fatalErrors = fatalErrors;
    thread =
        new ScheduledThreadPoolExecutor(
            1,
            Thread.ofPlatform().daemon().name(threadName).factory(),
            new ThreadPoolExecutor.DiscardPolicy());
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(guarded(task));
  }

  /** Runs a task once, after a delay. */
  public void schedule(Runnable task, long delayMillis) {
    var _ = thread.schedule(guarded(task), delayMillis, TimeUnit.MILLISECONDS);
  }

  /** Runs a task repeatedly, with a delay before each run. */
  public void repeat(Runnable task, long delayMillis) {
    var _ =
        thread.scheduleWithFixedDelay(
            guarded(task), delayMillis, delayMillis, TimeUnit.MILLISECONDS);
  }

  private Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        fatalErrors.accept(e);
      }
    };
  }

  /** Interrupts the running task and drops the waiting ones. */
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
