package dev.starling.speaker.health;

import dev.starling.speaker.config.health.Check;
import dev.starling.speaker.core.health.CheckResult;
import java.time.Duration;
import java.util.function.Supplier;

/** Repeats one test on a thread of its own, so that runs never overlap or delay another test. */
final class CheckWorker {
  /** The least pause between two runs: a slow check must not occupy a processor. */
  private static final long PAUSE_MIN_NANOS = 10_000_000;

  private final Check.Test test;
  private final Supplier<Prober> prober;
  private final Runnable changed;
  private final Thread thread;
  private volatile CheckState state = CheckState.untested(System.nanoTime());
  private volatile boolean stopped;

  /** {@code changed} runs on the worker's thread after each change of the verdict. */
  CheckWorker(Check.Test test, Supplier<Prober> prober, Runnable changed) {
    this.test = test;
    this.prober = prober;
    this.changed = changed;
    thread = Thread.ofPlatform().daemon().name("check").unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  CheckState state() {
    return state;
  }

  /** Starts no further run, and kills a running program. */
  void stop() {
    stopped = true;
    thread.interrupt();
  }

  void awaitStop(Duration limit) throws InterruptedException {
    var _ = thread.join(limit);
  }

  private void run() {
    Prober running = prober.get();
    try {
      while (!stopped) {
        long start = System.nanoTime();
        CheckResult result = runOnce(running);
        long now = System.nanoTime();
        CheckState before = state;
        state = before.after(result, test.thresholds(), start, now);
        if (state.verdict().state() != before.verdict().state()) {
          changed.run();
        }
        long pause = test.interval().toNanos() - (now - start);
        Thread.sleep(Duration.ofNanos(Math.max(pause, PAUSE_MIN_NANOS)));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** An uncaught exception ends the speaker, and no reply of a server may cause that. */
  private static CheckResult runOnce(Prober prober) throws InterruptedException {
    try {
      return prober.run();
    } catch (RuntimeException e) {
      return CheckResult.failed("internal error: " + Dialer.describe(e));
    }
  }
}
