package dev.starling.speaker.apps.exec;

import dev.starling.speaker.jvm.realtime.SchedulerCall;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The threads that start programs. A program inherits the priority and the ambient capabilities of
 * the thread that starts it, so these threads pass on neither. Another thread cannot do the same,
 * because the threads that it creates later would lose the speaker's priority too.
 *
 * <p>They also do all work on files for a check that runs on a virtual thread, where a hung disk
 * would stop the other checks. Each instance serves one kind of work, and has its own queue.
 */
final class LaunchThreads {
  /** A start may hang on a disk, and must not delay another, so the pool has no fixed size. */
  private static final Executor POOL =
      Executors.newCachedThreadPool(
          worker -> Thread.ofPlatform().daemon().name("launch").unstarted(() -> serve(worker)));

  /** So many tasks of virtual threads run at once. More would only compete for the cores. */
  private static final int PLACES = 4;

  /** A task that takes longer may hang, and gives up its place. */
  private static final Duration PATIENCE = Duration.ofMillis(250);

  private final Semaphore places = new Semaphore(PLACES, /* fair= */ true);

  /** Work that may block in the kernel. */
  interface Task<T> {
    T run() throws IOException;
  }

  private static void serve(Runnable worker) {
    ProcessCalls.clearAmbientCapabilities();
    SchedulerCall.passOnNoPriority();
    worker.run();
  }

  /** Runs a task and waits for it, also through an interrupt, so that no program is forgotten. */
  <T> T call(Task<T> task) throws IOException {
    CompletableFuture<T> result = Thread.currentThread().isVirtual() ? inTurn(task) : submit(task);
    try {
      return result.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      if (e.getCause() instanceof Error cause) {
        throw cause;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private <T> CompletableFuture<T> inTurn(Task<T> task) throws IOException {
    places.acquireUninterruptibly();
    try {
      CompletableFuture<T> result = submit(task);
      try {
        var _ = result.get(PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } catch (ExecutionException | TimeoutException _) {
        // The caller waits for the result, or finds the failure in it.
      }
      return result;
    } finally {
      places.release();
    }
  }

  private static <T> CompletableFuture<T> submit(Task<T> task) throws IOException {
    var result = new CompletableFuture<T>();
    try {
      POOL.execute(() -> complete(result, task));
    } catch (OutOfMemoryError e) {
      throw new Shortage.NoThread(e);
    }
    return result;
  }

  private static <T> void complete(CompletableFuture<T> result, Task<T> task) {
    try {
      result.complete(task.run());
    } catch (IOException | RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
  }
}
