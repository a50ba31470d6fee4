package dev.starling.speaker.loop;

import dev.starling.core.Event;
import dev.starling.core.Speaker;
import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.health.Mandate;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.View;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one thread that touches the core: takes an event, or notices that time has passed; steps;
 * performs the effects in their order. Looks at the permit before each step, when the membership
 * reports its end or return, and every {@link #REST_NANOS} while it is not held.
 */
public final class Loop {
  /** How long the loop rests without a permit, in case the report of its return is lost. */
  static final long REST_NANOS = 250_000_000;

  /** How long it rests while it is alone, and its turns renew the {@link FrameLease}. */
  private static final long REST_ALONE_NANOS = FrameLease.LONE_NANOS / 2;

  private static final long REST_MAX_NANOS = 1_000_000_000;

  /** Rests at least, so that a deadline in the past cannot make the loop spin. */
  private static final long REST_MIN_NANOS = 100_000;

  /** Half of the second that a probe waits for its reply while the loop never rests. */
  private static final long BEHIND_NANOS = 500_000_000;

  private static final long LEASE_WAIT_NANOS = 1_000_000_000;
  private static final long LEASE_POLL_NANOS = 5_000_000;

  private final EventQueue queue;
  private final Speaker core;
  private final EffectExecutor executor;
  private final LongSupplier clock;
  private final FrameLease permit;
  private final Consumer<Throwable> broken;
  private final Thread thread;

  private volatile boolean leaseHeld = true;
  private volatile boolean actedOnLease = true;
  private volatile boolean stopped;
  private volatile boolean settled;
  private volatile boolean knowsOwners;
  private volatile Mandate mandate = Mandate.NONE;
  private volatile Set<ServiceIp> draining = Set.of();
  private volatile Set<ServiceIp> takenOver = Set.of();
  private volatile @Nullable SpeakerState transientState;
  private volatile long lagNanos;
  private volatile long turnNanos;
  private volatile Supplier<SpeakerStatus> lastStatus;
  private volatile List<String> outdatedNodes = List.of();
  private volatile Diagnosis diagnosis = Diagnosis.NONE;
  private long capturedNanos;
  private long publishedSteps;

  /**
   * A loop that has not begun.
   *
   * @param permit the group's; it is told of each turn
   * @param broken hears of whatever is thrown in here, after which the loop has ended
   */
  public Loop(
      EventQueue queue,
      Speaker core,
      EffectExecutor executor,
      LongSupplier clock,
      FrameLease permit,
      Consumer<Throwable> broken) {
    this.queue = queue;
    this.core = core;
    this.executor = executor;
    this.clock = clock;
    this.permit = permit;
    this.broken = broken;
    turnNanos = clock.getAsLong();
    capturedNanos = turnNanos;
    lastStatus = core.status(permit.ofGroupNanos(), turnNanos);
    thread = Thread.ofPlatform().daemon().name("loop").unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  /** Ends the loop; no step begins after the one that may be under way. */
  public void stop() {
    stopped = true;
  }

  /**
   * Runs {@code action} once the loop has handled a lease that has just returned, or after 1 s.
   * Only that step requests the routes of an IP that was won without the lease.
   */
  public void afterLease(Runnable action) {
    long endNanos = clock.getAsLong() + LEASE_WAIT_NANOS;
    while (!actedOnLease && hasLease(clock.getAsLong()) && endNanos - clock.getAsLong() > 0) {
      LockSupport.parkNanos(LEASE_POLL_NANOS);
    }
    action.run();
  }

  /** Whether the speaker had settled at the last step. */
  public boolean isSettled() {
    return settled;
  }

  /** Returns {@link Speaker#knowsOwners} as of the last step. */
  public boolean knowsOwners() {
    return knowsOwners;
  }

  /** Returns {@link Speaker#draining} as of the last step. */
  public Set<ServiceIp> draining() {
    return draining;
  }

  /** Returns {@link Speaker#mandate} as of the last step. */
  public Mandate mandate() {
    return mandate;
  }

  /** Returns {@link Speaker#takenOver} as of the last step. */
  public Set<ServiceIp> takenOver() {
    return takenOver;
  }

  /** Whether the speaker has settled, is confirmed by the others, and nothing waits for it. */
  public boolean isCalm() {
    return settled && leaseHeld && queue.depth() == 0;
  }

  /** Whether events wait, and the last one had waited long. */
  public boolean isBehind() {
    return lagNanos > BEHIND_NANOS && queue.depth() > 0;
  }

  /** Returns {@link Speaker#transientState} as of the last step. */
  public @Nullable SpeakerState transientState() {
    return transientState;
  }

  /** How long the last item had waited. */
  public long lagNanos() {
    return lagNanos;
  }

  /** When the loop was last seen at work, or in a rest that was not overdue. */
  public long turnNanos() {
    return Instants.earlier(turnNanos, clock.getAsLong());
  }

  /**
   * Returns the state between two steps. If the loop does not answer within {@code patience}, it
   * returns the last state that was captured, which may be of any age: check {@link
   * SpeakerStatus#atNanos} before you show it.
   */
  public SpeakerStatus status(Duration patience) {
    long askedNanos = clock.getAsLong();
    CompletableFuture<Supplier<SpeakerStatus>> answer = new CompletableFuture<>();
    if (queue.ask(() -> answerTo(answer, askedNanos))) {
      try {
        return answer.get(patience.toNanos(), TimeUnit.NANOSECONDS).get();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (TimeoutException e) {
        answer.cancel(false);
      } catch (ExecutionException e) {
        throw new IllegalStateException(e);
      }
    }
    return lastStatus.get();
  }

  /** Returns the election between two steps, or null if the loop does not answer in time. */
  public @Nullable ElectionSnapshot snapshot(Duration patience) {
    CompletableFuture<Supplier<ElectionSnapshot>> answer = new CompletableFuture<>();
    Runnable capture =
        () -> {
          if (!answer.isDone()) {
            outdatedNodes = core.outdatedNodes();
            answer.complete(core.snapshot(permit.ofGroupNanos(), clock.getAsLong()));
          }
        };
    try {
      return queue.ask(capture) ? answer.get(patience.toNanos(), TimeUnit.NANOSECONDS).get() : null;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException | ExecutionException _) {
      answer.cancel(false);
    }
    return null;
  }

  /** The state as it was asked for last. */
  public SpeakerStatus lastStatus() {
    return lastStatus.get();
  }

  /** Returns {@link Speaker#outdatedNodes} at the time of the last status. */
  public List<String> outdatedNodes() {
    return outdatedNodes;
  }

  /** Returns what the core had found wrong at the last step. */
  public Diagnosis diagnosis() {
    return diagnosis;
  }

  /** The state now, to be put into words later; for the loop's thread. */
  public Supplier<SpeakerStatus> captureNow() {
    capturedNanos = clock.getAsLong();
    Supplier<SpeakerStatus> captured = core.status(permit.ofGroupNanos(), capturedNanos);
    lastStatus = captured;
    outdatedNodes = core.outdatedNodes();
    return captured;
  }

  /*
   * A loop that is always late finds that every caller has given up, and would never renew the last
   * state. So it captures for such callers too, but only once for all that have queued meanwhile.
   */
  private void answerTo(CompletableFuture<Supplier<SpeakerStatus>> question, long askedNanos) {
    if (!question.isDone() || askedNanos - capturedNanos > 0) {
      question.complete(captureNow());
    }
  }

  private void run() {
    try {
      while (!stopped) {
        turn();
      }
    } catch (InterruptedException e) {
      broken.accept(e);
    } catch (RuntimeException | Error e) {
      broken.accept(e);
    }
  }

  /** Waits for one item, or for the next deadline, and deals with it. */
  public void turn() throws InterruptedException {
    if (executor.hasAnnounced()) {
      long began = clock.getAsLong();
      step(new Event.Announced(), executor.pollAnnouncedNanos());
      core.worked(clock.getAsLong() - began);
    }
    if (executor.pollUnleased()) {
      reportDroppedAnnouncements();
    }
    long idle = clock.getAsLong();
    long rest = restNanos(idle);
    turnNanos = idle + rest;
    EventQueue.Waiting item = queue.poll(rest);
    long now = clock.getAsLong();
    turnNanos = now;
    if (item != null) {
      lagNanos = now - item.sinceNanos();
      if (lagNanos > BEHIND_NANOS || queue.isBacklogged()) {
        core.fellBehind();
      }
    }
    lookAtLease(now);
    act(item, now);
    long done = clock.getAsLong();
    core.worked(done - now);
    if (permit.ofGroupNanos() == Long.MAX_VALUE && permit.getAsLong() - done <= 0) {
      // The core must see a pause before the answers resume, and this turn may not have told it.
      step(new Event.TimePassed(), done);
      core.worked(clock.getAsLong() - done);
    }
    permit.turned(done);
    executor.answerAfterLapse();
  }

  private void act(EventQueue.@Nullable Waiting item, long now) {
    switch (item) {
      case EventQueue.Happened happened
          when core.defer(happened.event(), happened.arrivedNanos(), now) -> {}
      case EventQueue.Happened happened -> {
        step(happened.event(), happened.arrivedNanos(), now);
        if (happened.event() instanceof Event.ViewInstalled(View view)) {
          executor.viewTaken(view);
          lookAtLease(now);
        }
      }
      case EventQueue.Asked asked -> asked.answer().run();
      case null -> {
        // A speaker that has become steady while idle handles a late peer in short steps.
        if (isDue(now) || !core.isSteady()) {
          step(new Event.TimePassed(), now);
        }
      }
    }
  }

  private boolean hasLease(long now) {
    long until = permit.ofGroupNanos();
    return until == Long.MAX_VALUE || until - now > 0;
  }

  private void lookAtLease(long now) {
    long until = permit.ofGroupNanos();
    boolean held = until == Long.MAX_VALUE || until - now > 0;
    if (held != leaseHeld) {
      leaseHeld = held;
      step(new Event.LeaseChanged(held), held ? now : until, now);
    }
  }

  /*
   * A lease can lapse during a step and be back before the next. The sender has dropped that
   * step's announcements, and IPv6 would repeat them only after 1.1 s.
   */
  private void reportDroppedAnnouncements() {
    if (permit.ofGroupNanos() != Long.MAX_VALUE) {
      lookAtLease(clock.getAsLong());
      step(new Event.AnnouncementsDropped(), clock.getAsLong());
    }
  }

  private void step(Event event, long now) {
    step(event, now, now);
  }

  private void step(Event event, long arrivedNanos, long now) {
    executor.execute(core.step(event, arrivedNanos, now), now);
    actedOnLease = leaseHeld;
    if (publishedSteps != core.fullSteps()) {
      publishedSteps = core.fullSteps();
      publishState();
    }
  }

  /** Copies for other threads what only a full step changes. */
  private void publishState() {
    // Before the owners, whose listeners read it.
    settled = core.isSettled();
    knowsOwners = core.knowsOwners();
    Set<ServiceIp> drained = draining;
    draining = core.draining();
    Set<ServiceIp> taken = takenOver;
    takenOver = core.takenOver();
    Mandate before = mandate;
    mandate = core.mandate();
    boolean more = !drained.equals(draining) || !taken.equals(takenOver) || !before.equals(mandate);
    executor.owners(core.owners(), knowsOwners, more);
    transientState = core.transientState();
    diagnosis = core.diagnosis();
  }

  private boolean isDue(long now) {
    long deadline = core.nextDeadlineNanos();
    return deadline != Long.MAX_VALUE && deadline - now <= 0;
  }

  private long restNanos(long now) {
    long deadline = core.nextDeadlineNanos();
    long rest = leaseRestNanos(now);
    return deadline == Long.MAX_VALUE ? rest : Math.clamp(deadline - now, REST_MIN_NANOS, rest);
  }

  private long leaseRestNanos(long now) {
    long until = permit.ofGroupNanos();
    if (until == Long.MAX_VALUE) {
      return REST_ALONE_NANOS;
    }
    if (leaseHeld != (until - now > 0)) {
      return REST_MIN_NANOS;
    }
    return leaseHeld ? REST_MAX_NANOS : REST_NANOS;
  }
}
