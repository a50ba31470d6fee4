package dev.starling.core.health.serviceprobe;

import dev.starling.core.step.time.Instants;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The trials of this node's ports, and their results.
 *
 * <p>One lost SYN moves nothing: an unanswered sample only begins a {@link Trial} of that port. The
 * port stays <i>on trial</i> while it is undecided or has failed, so that a recovery is noticed. It
 * returns to the samples when the trial ends.
 */
final class PortVerdicts {
  /**
   * The least time between two trials of ports that never pass, as behind a firewall on all nodes.
   * Hosts need none, because {@link RefusedPorts} pauses each port.
   */
  private static final long QUIET_MILLIS = 20_000;

  /** Limits the probes of a node that fails at many ports. */
  static final int TRIALS_MAX = 32;

  /** The ports whose last round has passed. */
  final Set<ServicePort> passed = new HashSet<>();

  /** The ports that have failed, each with the way in which its server listens. */
  final Map<ServicePort, Observation.Listening> failed = new LinkedHashMap<>();

  /** The ports for which this node must gain no traffic before their trials end. */
  final Set<ServicePort> pending = new HashSet<>();

  /** The ports whose last probe could not be sent, each with the reason. */
  final Map<ServicePort, String> unprobed = new LinkedHashMap<>();

  /** The refused ports at which a network policy seems to refuse only the probes. */
  final Set<ServicePort> excused = new HashSet<>();

  final RefusedPorts refused = new RefusedPorts();
  ServiceProbePace pace = ServiceProbePace.KUBERNETES;

  private final Map<ServicePort, Trial> trials = new HashMap<>();
  private final Set<ServicePort> running = new LinkedHashSet<>();
  private long quietNanos = Instants.NEVER;

  void retain(Set<ServicePort> ports) {
    List.of(
            passed,
            failed.keySet(),
            pending,
            excused,
            unprobed.keySet(),
            refused.ports(),
            trials.keySet(),
            running)
        .forEach(each -> each.retainAll(ports));
  }

  Trial trial(ServicePort port) {
    return trials.computeIfAbsent(port, _ -> new Trial(pace));
  }

  void begin(ServicePort port, long nowNanos) {
    if (running.size() < TRIALS_MAX) {
      trial(port).begin(nowNanos);
      running.add(port);
    }
  }

  boolean expire(long nowNanos) {
    return failed.keySet().removeIf(port -> trial(port).expire(nowNanos) && running.remove(port));
  }

  boolean isOnTrial(ServicePort port) {
    return running.contains(port);
  }

  boolean isUndecided(ServicePort port) {
    return running.contains(port) && !failed.containsKey(port);
  }

  /** Takes the result of one SYN for each port. */
  void sampled(Map<ServicePort, Observation> seen, long nowNanos) {
    boolean quiet = quietNanos != Instants.NEVER && !Instants.hasCome(quietNanos, nowNanos);
    seen.forEach(
        (port, each) -> {
          if (each.own().passes(1)) {
            passed.add(port);
            refused.ports().remove(port);
          } else if (passed.remove(port) || pace == ServiceProbePace.HOSTS) {
            begin(port, nowNanos);
          } else if (!quiet && !running.contains(port)) {
            quietNanos = Instants.after(nowNanos, QUIET_MILLIS);
            begin(port, nowNanos);
          }
        });
  }

  void compared(
      ServicePort port,
      Trial.@Nullable Score score,
      Observation.Listening listening,
      long nowNanos) {
    Trial trial = trial(port);
    trial.record(score, nowNanos);
    if (Trial.Score.PASSED.equals(score) && !trial.hasFailed()) {
      passed.add(port);
    } else if (score != null) {
      passed.remove(port);
    }
    if (trial.hasFailed()) {
      failed.putIfAbsent(port, listening);
      pending.remove(port);
    } else if (!trial.isRunning()) {
      List.of(failed.keySet(), pending, running).forEach(each -> each.remove(port));
    }
  }

  /** Takes a round that counts as a pass in the trial, although SYNs were lost. */
  void excuse(ServicePort port, long nowNanos) {
    compared(port, Trial.Score.PASSED, Observation.Listening.UNKNOWN, nowNanos);
    passed.remove(port);
  }

  /** Returns the ports whose next round is due, the most overdue first. */
  List<ServicePort> due(long nowNanos) {
    return running.stream()
        .filter(port -> Instants.hasCome(trial(port).dueNanos(), nowNanos))
        .sorted(Comparator.comparingLong(port -> trial(port).dueNanos() - nowNanos))
        .toList();
  }

  long dueNanos() {
    return running.stream()
        .mapToLong(port -> trial(port).dueNanos())
        .reduce(Instants.NEVER, Instants::earlier);
  }
}
