package dev.starling.core.health.serviceprobe;

import dev.starling.core.step.time.Instants;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Decides from several rounds whether this node fails where its partner passes.
 *
 * <p>Suppose that one of a Service's three Pods is broken. Under the traffic policy Cluster each
 * SYN reaches a random Pod, so n1 and n2 both lose about a third, and in one round n1 may lose more
 * by chance. Moving the IP would help no client. So n1 fails only if it is behind in every round of
 * the trial, and the total difference is too large for chance ({@code
 * TrialTest.aBrokenPodOnEqualNodesFailsNoneInADay}).
 *
 * <p>A failed node is probed further. It recovers when it passes two rounds in a row, or when it is
 * about as good as its partner. From its second failure on it must also wait, longer each time,
 * because it may pass only while it has no traffic ({@code
 * TrialTest.eachRelapseKeepsTheNodeOutForLonger}).
 */
final class Trial {
  static final int COUNT = ServiceProbeRound.Kind.COMPARE.count;

  /** In standard deviations. Equal nodes differ so much in fewer than one of a million trials. */
  private static final double FAILING = 5;

  /** A failed node that is behind by fewer standard deviations is as good as its partner. */
  private static final double ALIKE = 1.5;

  private static final int RETRIES_MAX = 2;
  private static final long VALID_MILLIS = 60_000;
  private static final long HOLD_MILLIS = 10_000;
  private static final long HOLD_MILLIS_MAX = 600_000;

  /** How many of {@link #COUNT} SYNs each node has answered. */
  record Score(int own, int partner) {
    static final Score PASSED = new Score(COUNT, COUNT);
  }

  private final Deque<Score> scores = new ArrayDeque<>();
  private final ServiceProbePace pace;

  /** The rounds in a row that a failed node has not passed. They lengthen the pause. */
  private int refusals;

  private boolean failed;
  private int failures;
  private int retries;
  private long scoredNanos;

  /** The earliest time at which a failed node may recover. */
  private long holdNanos;

  /** From this time on, a failure counts as the first again. */
  private long forgetNanos = Instants.NEVER;

  private long dueNanos = Instants.NEVER;

  /** Selects the partner. It grows with each round that another partner might have decided. */
  int attempts;

  Trial(ServiceProbePace pace) {
    this.pace = pace;
  }

  void begin(long nowNanos) {
    dueNanos = isRunning() ? dueNanos : nowNanos;
  }

  /** Has the next partner repeat a round that was lost, and returns whether it will. */
  boolean retry() {
    boolean again = !failed && retries < RETRIES_MAX;
    retries += again ? 1 : 0;
    attempts += again ? 1 : 0;
    return again;
  }

  /** Lets the node return as soon as it passes, because no other can serve. */
  void release(long nowNanos) {
    holdNanos = nowNanos;
  }

  /** Ends a failure that no round has confirmed for a minute, and returns whether it did. */
  boolean expire(long nowNanos) {
    boolean over = failed && Instants.millisBetween(scoredNanos, nowNanos) >= VALID_MILLIS;
    if (over) {
      end();
    }
    return over;
  }

  /** Takes a round's score, or null if it has none. */
  void record(@Nullable Score score, long nowNanos) {
    boolean passedBefore = Score.PASSED.equals(scores.peekLast());
    attempts += score == null || score.partner == 0 ? 1 : 0;
    boolean passes = Score.PASSED.equals(score);
    refusals = failed && !passes ? refusals + 1 : 0;
    // A node that passes while it must stay out needs no further probes until then.
    long pause =
        passes && passedBefore
            ? Math.clamp(
                Instants.millisBetween(nowNanos, holdNanos), pace.pauseMillis, pace.pauseMillisMax)
            : Instants.doubled(pace.pauseMillis, refusals, pace.pauseMillisMax);
    dueNanos = Instants.after(nowNanos, pause);
    if (score != null) {
      scores.addLast(score);
      scoredNanos = nowNanos;
    }
    if (scores.size() > pace.rounds) {
      scores.removeFirst();
    }
    if (failed) {
      boolean alike = scores.stream().allMatch(it -> it.own > 0) && deviation() < ALIKE;
      boolean recovered = alike || (passedBefore && passes);
      if (recovered && Instants.hasCome(holdNanos, nowNanos)) {
        forgetNanos = Instants.after(nowNanos, HOLD_MILLIS_MAX);
        end();
      }
    } else if (score == null || score.own >= score.partner) {
      end();
    } else if (scores.size() == pace.rounds) {
      decide(nowNanos);
    }
  }

  /* A node may pass only while it has no traffic, so each relapse keeps it out for longer. */
  private void decide(long nowNanos) {
    failed = deviation() >= FAILING;
    if (failed) {
      failures = Instants.hasCome(forgetNanos, nowNanos) ? 1 : failures + 1;
      holdNanos =
          Instants.after(
              nowNanos,
              failures == 1 ? 0 : Instants.doubled(HOLD_MILLIS, failures - 2, HOLD_MILLIS_MAX));
    } else {
      end();
    }
  }

  private void end() {
    failed = false;
    scores.clear();
    retries = 0;
    dueNanos = Instants.NEVER;
  }

  /** The statistic of the two-proportion z-test. */
  private double deviation() {
    double own = scores.stream().mapToInt(Score::own).sum();
    double partner = scores.stream().mapToInt(Score::partner).sum();
    double sent = 2.0 * COUNT * scores.size();
    return partner <= own
        ? 0
        : (partner - own) / Math.sqrt((own + partner) * (1 - (own + partner) / sent));
  }

  /** Has a failed node probed again at once, because an operator may have repaired it. */
  void hurry(long nowNanos) {
    if (failed) {
      dueNanos =
          Instants.earlier(
              dueNanos, Instants.later(nowNanos, Instants.after(scoredNanos, pace.pauseMillis)));
    }
  }

  /** Whether the partner has been better in each round so far. */
  boolean isBehind() {
    return !scores.isEmpty();
  }

  boolean hasFailed() {
    return failed;
  }

  boolean isRunning() {
    return dueNanos != Instants.NEVER;
  }

  long dueNanos() {
    return dueNanos;
  }
}
