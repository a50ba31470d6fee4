package dev.starling.cli.doctor.survey;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A probe that runs beside the others. Its thread does not keep the process alive. */
final class Job<T> {
  /** The probes end by themselves much sooner, except on a host that is starved of CPU. */
  private static final Duration LIMIT = Duration.ofSeconds(15);

  private final FutureTask<T> task;
  private final long deadlineNanos = System.nanoTime() + LIMIT.toNanos();

  Job(String name, Callable<T> probe) {
    task = new FutureTask<>(probe);
    Thread.ofPlatform().daemon().name("doctor-" + name).start(task);
  }

  /** Waits for the result. */
  T result() throws IOException {
    try {
      return task.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("no result within " + LIMIT.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
