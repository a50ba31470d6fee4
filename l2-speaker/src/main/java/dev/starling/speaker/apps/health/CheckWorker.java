package dev.starling.speaker.apps.health;

import dev.starling.core.health.CheckResult;
import dev.starling.core.health.CommandScheduler;
import dev.starling.core.health.ExpectedRole;
import dev.starling.core.health.OwnerCheck;
import dev.starling.core.health.PrivateText;
import dev.starling.core.health.RunHistory;
import dev.starling.core.health.Thresholds;
import dev.starling.core.step.time.Instants;
import dev.starling.settings.config.health.Check;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Repeats one test. Its runs never overlap, and never delay another test. */
final class CheckWorker {
  /** The least pause between two runs: a slow check must not occupy a processor. */
  private static final long PAUSE_MIN_NANOS = 10_000_000;

  private final Check.Test test;
  private final Supplier<CheckProber> prober;
  private final Function<String, ExpectedRole> tenures;
  private final Runnable changed;
  private final Runnable ran;
  private final Object lock;
  private final @Nullable OwnerCheck ownerCheck;
  private volatile RunHistory history = RunHistory.NONE;
  private volatile CheckState state = CheckState.untested(System.nanoTime());
  private @Nullable CheckProber opened;

  /** When the last run began, if it passed; otherwise never. */
  private volatile long passBeganNanos = Instants.NEVER;

  // The next turn. Guarded by this object, which calls nothing while it is locked.
  private @Nullable Future<?> timer;
  private @Nullable Thread runner;
  private long ticket;
  private long dueNanos;
  private long earliestNanos;
  private boolean requested;
  private boolean stopped;

  /** When a check with {@code when: owner} runs next. */
  private long ownerRunNanos = System.nanoTime();

  /**
   * Creates a worker, which calls back on the thread of a run.
   *
   * @param lock held while the history changes and {@code changed} runs, so that both are one step
   * @param changed runs after each change of the verdict
   * @param ran runs after each change of {@link #history}
   */
  CheckWorker(
      Check.Test test,
      Supplier<CheckProber> prober,
      Function<String, ExpectedRole> tenures,
      Object lock,
      Runnable changed,
      Runnable ran) {
    this.test = test;
    this.prober = prober;
    this.tenures = tenures;
    this.changed = changed;
    this.ran = ran;
    this.lock = lock;
    Check.Owner owner = test.owner();
    ownerCheck =
        owner == null ? null : new OwnerCheck(test.thresholds(), owner.startup(), owner.backoff());
  }

  synchronized void start(long delayNanos) {
    dueNanos = System.nanoTime() + delayNanos;
    earliestNanos = dueNanos;
    schedule();
  }

  CheckState state() {
    return state;
  }

  /** Returns the runs of a test that every node runs. */
  RunHistory history() {
    return history;
  }

  /** Whether the last run has passed, and began after {@code sinceNanos}. */
  boolean hasPassedSince(long sinceNanos) {
    long beganNanos = passBeganNanos;
    return beganNanos != Instants.NEVER && beganNanos - sinceNanos >= 0;
  }

  /** Asks for one run ahead of the interval, after any run that is under way. */
  synchronized void runSoon() {
    requested = true;
    if (runner == null) {
      schedule();
    }
  }

  /** Starts no further run, and kills a running program. */
  synchronized void stop() {
    stopped = true;
    schedule();
    if (runner != null) {
      runner.interrupt();
    }
  }

  synchronized void awaitStop(long endNanos) throws InterruptedException {
    while (runner != null && endNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
    }
  }

  /** Replaces the next turn. The ticket voids one that the timer has already handed on. */
  private void schedule() {
    long next = ++ticket;
    if (timer != null) {
      timer.cancel(false);
    }
    if (!stopped) {
      long nanos = (requested ? earliestNanos : dueNanos) - System.nanoTime();
      timer = CheckThreads.runAfter(nanos, test.probe(), () -> turn(next));
    }
  }

  private void turn(long scheduled) {
    boolean early;
    synchronized (this) {
      if (scheduled != ticket) {
        return;
      }
      runner = Thread.currentThread();
      early = requested;
      requested = false;
    }
    long pause = 0;
    try {
      Check.Owner owner = test.owner();
      pause = ownerCheck == null || owner == null ? runAlways() : runOnOwner(ownerCheck, owner);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    // Requests skip the least pause only once in a row, so that peers cannot cause a busy loop.
    endTurn(pause, !history.isSteady() ? pause : early ? PAUSE_MIN_NANOS : 0);
  }

  private synchronized void endTurn(long pauseNanos, long leastNanos) {
    long now = System.nanoTime();
    runner = null;
    dueNanos = now + pauseNanos;
    earliestNanos = now + leastNanos;
    schedule();
    notifyAll();
  }

  /** Returns the pause until the next turn. */
  private long runAlways() throws InterruptedException {
    CheckProber running = open();
    long start = System.nanoTime();
    CheckResult result = runOnce(running);
    long now = System.nanoTime();
    boolean slow = now - start > test.interval().toNanos();
    Thresholds thresholds = slow ? test.thresholds().ofSlowRun() : test.thresholds();
    RunHistory next = history.after(result, thresholds, start, now);
    CheckState after = state.after(result, next.verdict(), start, now);
    synchronized (lock) {
      history = next;
      publish(after);
    }
    ran.run();
    return Math.max(test.interval().toNanos() - (now - start), PAUSE_MIN_NANOS);
  }

  private long runOnOwner(OwnerCheck check, Check.Owner owner) throws InterruptedException {
    CheckProber running = open();
    ExpectedRole tenure = tenures.apply(owner.service());
    long start = System.nanoTime();
    if (!check.follow(tenure, start)) {
      ownerRunNanos = start + CommandScheduler.TICK_NANOS;
    }
    publish(state.with(check.verdict(), start));
    if (start - ownerRunNanos >= 0) {
      ownerRunNanos = start + test.interval().toNanos();
      CheckResult result = runOnce(running);
      long now = System.nanoTime();
      check.follow(tenures.apply(owner.service()), now);
      if (check.record(result, tenure, start)) {
        publish(state.after(result, check.verdict(), start, now));
      }
    }
    return Math.clamp(
        ownerRunNanos - System.nanoTime(), PAUSE_MIN_NANOS, CommandScheduler.TICK_NANOS);
  }

  /** A prober may read certificates, so the first turn creates it. */
  private CheckProber open() {
    if (opened == null) {
      opened = prober.get();
    }
    return opened;
  }

  private void publish(CheckState next) {
    CheckState before = state;
    state = next;
    if (next.verdict().state() != before.verdict().state()) {
      changed.run();
    }
  }

  /** An uncaught exception ends the speaker, and no reply of a server may cause that. */
  private CheckResult runOnce(CheckProber running) throws InterruptedException {
    long beganNanos = System.nanoTime();
    CheckResult result;
    try {
      result = running.run();
    } catch (RuntimeException e) {
      result = CheckResult.failed(PrivateText.quoting("internal error", Dialer.message(e)));
    }
    passBeganNanos = result.kind() == CheckResult.Kind.PASSED ? beganNanos : Instants.NEVER;
    return result;
  }
}
