package dev.starling.speaker.apps.health;

import dev.starling.speaker.config.health.Check;
import dev.starling.speaker.core.health.CheckResult;
import dev.starling.speaker.core.health.CommandScheduler;
import dev.starling.speaker.core.health.OwnerCheck;
import dev.starling.speaker.core.health.PrivateText;
import dev.starling.speaker.core.health.RunHistory;
import dev.starling.speaker.core.health.Tenure;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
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
  private final Runnable ran;
  private final Object lock;
  private final Thread thread;
  private final Semaphore requests = new Semaphore(0);
  private volatile RunHistory history = RunHistory.NONE;
  private volatile CheckState state = CheckState.untested(System.nanoTime());
  private volatile boolean stopped;

  /**
   * Creates a worker, which calls back on its own thread.
   *
   * @param lock held while the history changes and {@code changed} runs, so that both are one step
   * @param changed runs after each change of the verdict
   * @param ran runs after each change of {@link #history}
   */
  CheckWorker(
      Check.Test test,
      Supplier<Prober> prober,
      Function<String, Tenure> tenures,
      Object lock,
      Runnable changed,
      Runnable ran) {
    this.test = test;
    this.prober = prober;
    this.tenures = tenures;
    this.changed = changed;
    this.ran = ran;
    this.lock = lock;
    thread = Thread.ofPlatform().daemon().name("check").unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  CheckState state() {
    return state;
  }

  /** Returns the runs of a test that every node runs. */
  RunHistory history() {
    return history;
  }

  /** Asks for one run ahead of the interval, after any run that is under way. */
  void runSoon() {
    requests.release();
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
    boolean requested = false;
    while (!stopped) {
      var _ = requests.drainPermits();
      long start = System.nanoTime();
      CheckResult result = runOnce(running);
      long now = System.nanoTime();
      RunHistory next = history.after(result, test.thresholds(), start, now);
      CheckState after = state.after(result, next.verdict(), start, now);
      synchronized (lock) {
        history = next;
        publish(after);
      }
      ran.run();
      long pause = Math.max(test.interval().toNanos() - (now - start), PAUSE_MIN_NANOS);
      // Requests skip the least pause only once in a row, so that peers cannot cause a busy loop.
      long fixed = !next.isSteady() ? pause : requested ? PAUSE_MIN_NANOS : 0;
      TimeUnit.NANOSECONDS.sleep(fixed);
      requested = requests.tryAcquire(pause - fixed, TimeUnit.NANOSECONDS);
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
      return CheckResult.failed(PrivateText.quoting("internal error", Dialer.message(e)));
    }
  }
}
