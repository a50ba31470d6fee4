package dev.starling.speaker.report.node;

import dev.starling.core.SpeakerState;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.membership.Membership;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds a speaker that stays too long in states that should end by themselves: without a view, in a
 * merge, settling, yielding or without its lease. A change from one to another does not restart the
 * time. States that a restart cannot end do not count, or a liveness probe would restart the
 * speaker again and again.
 */
public final class ProgressDeadline implements Supplier<List<Problem>> {
  /** Beyond the settle time. The longest wait by design is 30 s of yielding. */
  static final Duration LIMIT = Duration.ofSeconds(45);

  private final Supplier<Membership.Activity> activity;
  private final Supplier<@Nullable SpeakerState> transientState;
  private final Duration limit;
  private final LongSupplier clock;
  private boolean waiting;
  private long sinceNanos;
  private volatile List<Problem> problems = List.of();

  /**
   * Creates a deadline that has not begun.
   *
   * @param transientState the core's state if it should end by itself, and null otherwise
   */
  public ProgressDeadline(
      Supplier<Membership.Activity> activity,
      Supplier<@Nullable SpeakerState> transientState,
      Duration settle,
      LongSupplier clock) {
    this.activity = activity;
    this.transientState = transientState;
    this.clock = clock;
    limit = LIMIT.plus(settle);
  }

  /** Checks the deadline; for one thread at a time, about once a second during a wait. */
  @Override
  public List<Problem> get() {
    long nowNanos = clock.getAsLong();
    String wait = currentWait();
    if (!waiting) {
      sinceNanos = nowNanos;
    }
    waiting = !wait.isEmpty();
    boolean overrun = waiting && nowNanos - sinceNanos > limit.toNanos();
    problems = overrun ? List.of(stuck(wait)) : List.of();
    return problems;
  }

  /** Whether the speaker waits for nothing. Thread-safe. */
  public boolean isQuiet() {
    return currentWait().isEmpty();
  }

  /** Returns why the health check fails, as of the last check. */
  public List<String> overruns() {
    return problems.stream().map(Problem::message).toList();
  }

  private String currentWait() {
    SpeakerState state = transientState.get();
    return switch (activity.get()) {
      case JOINING -> "joining the group";
      case MERGING -> "merging with another group";
      case NONE -> state == null ? "" : "in state " + state.name();
    };
  }

  private Problem stuck(String wait) {
    return ProblemCode.SPEAKER_STUCK.of(
        "This speaker has waited for more than %s s, and is still %s."
            .formatted(limit.toSeconds(), wait),
        "Restart it. If that happens again, look for packet loss and CPU starvation on this host.");
  }
}
