package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.health.CheckResult;
import dev.starling.core.health.CheckVerdict;
import dev.starling.core.health.HealthRange;
import dev.starling.core.health.Penalty;
import dev.starling.core.health.Reruns;
import dev.starling.core.health.RunHistory;
import dev.starling.core.health.Thresholds;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The check threads of one simulated speaker. All its services have the same checks. */
final class SimChecks {
  static final Duration INTERVAL = Duration.ofMillis(500);
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** The duration of a run that does not time out. */
  static final long RUN_NANOS = 500_000;

  private static final long PAUSE_MIN_NANOS = 10_000_000;

  /** The state of a checked server. */
  enum Server {
    UP,
    REFUSING,
    HANGING
  }

  /** One check, whose result is decided when a run begins. */
  record Check(String name, Penalty penalty, Thresholds thresholds, Supplier<Server> server) {
    long lagNanos() {
      return Reruns.lagNanos(thresholds, INTERVAL, TIMEOUT);
    }
  }

  private final Cluster cluster;
  private final SimNode node;
  private final List<String> services;
  private final List<Worker> workers;
  private final Reruns<Worker> reruns = new Reruns<>(worker -> worker.history);
  private Event.@Nullable HealthChanged posted;

  /** Whether requests for a rerun are lost, as if the checks' threads were stuck. */
  boolean deaf;

  SimChecks(Cluster cluster, SimNode node, List<String> services, List<Check> checks) {
    this.cluster = cluster;
    this.node = node;
    this.services = services;
    workers = checks.stream().map(Worker::new).toList();
  }

  /** Starts the first runs after a delay, which sets the phase of the later ones. */
  void start(long delayNanos) {
    workers.forEach(worker -> worker.runIn(delayNanos));
  }

  /** Returns the last health that was posted, or null. */
  Event.@Nullable HealthChanged health() {
    return posted;
  }

  void rerun(Effect.RunChecks request) {
    if (!deaf) {
      later(RUN_NANOS / 5, () -> open(request));
    }
  }

  private void open(Effect.RunChecks request) {
    List<Reruns.Check<Worker>> checks =
        workers.stream()
            .map(each -> new Reruns.Check<>(each, each.check.name, each.check.lagNanos()))
            .toList();
    reruns.open(request, checks, cluster.nowNanos()).forEach(Worker::runSoon);
    post();
  }

  private long batches;

  private void post() {
    HealthRange range = HealthRange.HEALTHY;
    int failing = 0;
    long lag = 0;
    for (Worker worker : workers) {
      CheckVerdict.State state = worker.history.verdict().state();
      range = range.with(state, worker.check.penalty);
      failing |= state == CheckVerdict.State.FAILING ? Reruns.bit(worker.check.name) : 0;
      lag = Math.max(lag, worker.check.lagNanos());
    }
    Penalty sum = range.resolve(null);
    if (sum != null) {
      var health = new Event.HealthChanged("", sum.health(), sum.weight(), failing, lag);
      if (!health.equals(posted)) {
        posted = health;
        batches++;
        cluster.say(node.name + " has the penalty " + sum.points());
        for (String service : services) {
          var result = new Event.HealthChanged(service, sum.health(), sum.weight(), failing, lag);
          cluster.step(node, result.inBatch(batches));
        }
      }
    }
    reruns.finish(cluster.nowNanos()).forEach(event -> cluster.step(node, event));
  }

  private void later(long nanos, Runnable action) {
    cluster.timeline.in(nanos, () -> cluster.whenAwake(node, action));
  }

  private final class Worker {
    final Check check;
    RunHistory history = RunHistory.NONE;
    private boolean running;
    private boolean requested;
    private int turn;

    Worker(Check check) {
      this.check = check;
    }

    void runSoon() {
      requested = true;
      if (!running && history.isSteady()) {
        runIn(0);
      }
    }

    void runIn(long nanos) {
      int scheduled = ++turn;
      later(
          nanos,
          () -> {
            if (scheduled == turn) {
              run();
            }
          });
    }

    private void run() {
      running = true;
      requested = false;
      long start = cluster.nowNanos();
      switch (check.server.get()) {
        case UP -> later(RUN_NANOS, () -> end(CheckResult.PASSED, start));
        case REFUSING -> later(RUN_NANOS, () -> end(CheckResult.down("refused"), start));
        case HANGING -> later(TIMEOUT.toNanos(), () -> end(CheckResult.failed("timeout"), start));
      }
    }

    private void end(CheckResult result, long start) {
      long now = cluster.nowNanos();
      running = false;
      history = history.after(result, check.thresholds, start, now);
      long pause = Math.max(start + INTERVAL.toNanos() - now, PAUSE_MIN_NANOS);
      runIn(requested && history.isSteady() ? 0 : pause);
      post();
    }
  }
}
