package dev.starling.speaker.apps.exec;

import dev.starling.speaker.jvm.realtime.SchedulerCall;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * The threads that start programs. A program inherits the priority and the ambient capabilities of
 * the thread that starts it, so these threads pass on neither. Another thread cannot do the same,
 * because the threads that it creates later would lose the speaker's priority too.
 */
final class LaunchThreads {
  /** A start may hang on a disk, and must not delay another, so the pool has no fixed size. */
  private static final Executor POOL =
      Executors.newCachedThreadPool(
          worker -> Thread.ofPlatform().daemon().name("launch").unstarted(() -> serve(worker)));

  /** Work that may block in the kernel. */
  interface Task<T> {
    T run() throws IOException;
  }

  private LaunchThreads() {}

  private static void serve(Runnable worker) {
    Libc.clearAmbientCapabilities();
    SchedulerCall.passOnNoPriority();
    worker.run();
  }

  /** Runs a task and waits for it, also through an interrupt, so that no program is forgotten. */
  static <T> T call(Task<T> task) throws IOException {
    var result = new CompletableFuture<T>();
    try {
      POOL.execute(() -> complete(result, task));
    } catch (OutOfMemoryError e) {
      throw new Shortage.NoThread(e);
    }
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

  private static <T> void complete(CompletableFuture<T> result, Task<T> task) {
    try {
      result.complete(task.run());
    } catch (IOException | RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
  }
}
