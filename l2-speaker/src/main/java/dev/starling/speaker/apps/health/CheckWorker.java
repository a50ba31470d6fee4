package dev.starling.speaker.apps.health;

import dev.starling.speaker.config.health.Check;
import dev.starling.speaker.core.health.CheckResult;
import dev.starling.speaker.core.health.CommandScheduler;
import dev.starling.speaker.core.health.OwnerCheck;
import dev.starling.speaker.core.health.Tenure;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/** Repeats one test on a thread of its own, so that runs never overlap or delay another test. */
final class CheckWorker {
  /** The least pause between two runs: a slow check must not occupy a processor. */
  private static final long PAUSE_MIN_NANOS = 10_000_000;

  private final Check.Test test;
  private final Supplier<Prober> prober;
  private final Function<String, Tenure> tenures;
  private final Runnable changed;
  private final Thread thread;
  private volatile CheckState state = CheckState.untested(System.nanoTime());
  private volatile boolean stopped;

  /** {@code changed} runs on the worker's thread after each change of the verdict. */
  CheckWorker(
      Check.Test test,
      Supplier<Prober> prober,
      Function<String, Tenure> tenures,
      Runnable changed) {
    this.test = test;
    this.prober = prober;
    this.tenures = tenures;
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
      Check.Owner owner = test.owner();
      if (owner == null) {
        runAlways(running);
      } else {
        runOnOwner(running, owner);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void runAlways(Prober running) throws InterruptedException {
    while (!stopped) {
      long start = System.nanoTime();
      CheckResult result = runOnce(running);
      long now = System.nanoTime();
      publish(state.after(result, state.verdict().after(result, test.thresholds()), start, now));
      long pause = test.interval().toNanos() - (now - start);
      Thread.sleep(Duration.ofNanos(Math.max(pause, PAUSE_MIN_NANOS)));
    }
  }

  private void runOnOwner(Prober running, Check.Owner owner) throws InterruptedException {
    var check = new OwnerCheck(test.thresholds(), owner.startup(), owner.backoff());
    long due = System.nanoTime();
    while (!stopped) {
      Tenure tenure = tenures.apply(owner.service());
      long start = System.nanoTime();
      if (!check.follow(tenure, start)) {
        due = start + CommandScheduler.TICK_NANOS;
      }
      publish(state.with(check.verdict(), start));
      if (start - due >= 0) {
        due = start + test.interval().toNanos();
        CheckResult result = runOnce(running);
        long now = System.nanoTime();
        check.follow(tenures.apply(owner.service()), now);
        if (check.record(result, tenure, start)) {
          publish(state.after(result, check.verdict(), start, now));
        }
      }
      long pause =
          Math.clamp(due - System.nanoTime(), PAUSE_MIN_NANOS, CommandScheduler.TICK_NANOS);
      Thread.sleep(Duration.ofNanos(pause));
    }
  }

  private void publish(CheckState next) {
    CheckState before = state;
    state = next;
    if (next.verdict().state() != before.verdict().state()) {
      changed.run();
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
