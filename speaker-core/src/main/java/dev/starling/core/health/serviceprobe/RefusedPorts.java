package dev.starling.core.health.serviceprobe;

import dev.starling.core.step.time.Instants;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The ports that have left their last probe unanswered. A firewall may refuse only the peers, so
 * real clients decide whether such a port is broken.
 *
 * <p>Suppose that the owner n1 admits only its clients' network, and so drops n2's probes. Moving
 * the IP would break connections for nothing. So n1 <i>watches</i> how it answers the SYNs of real
 * clients. The port fails them after two watches that saw only unanswered clients, without an
 * accepted one in between. See {@code
 * ServiceProbeSimTest.aHostThatRefusesOnlyItsPeerKeepsItsIpsUntilClientsFail}.
 */
final class RefusedPorts {
  private static final long PAUSE_MILLIS = 20_000;
  private static final long PAUSE_MILLIS_MAX = 320_000;
  private static final long WATCH_MILLIS = 1_000;

  /** An accepted client outweighs refused ones for so long, which may be scanners. */
  private static final long ACCEPTED_MILLIS = 60_000;

  /** The watches with only unanswered clients that prove a failure. */
  private static final int FAILURES = 2;

  private static final class Refusal {
    int trials;
    int failures;
    long probeNanos;
    long watchNanos;
  }

  private final Map<ServicePort, Refusal> byPort = new LinkedHashMap<>();

  /** Returns a live view. */
  Set<ServicePort> ports() {
    return byPort.keySet();
  }

  /** Records a refusal. The first one after a pause doubles the next pause. */
  void add(ServicePort port, long nowNanos) {
    if (isPaused(port, nowNanos)) {
      // A start has several comparisons in a row, often before the host's servers listen.
      return;
    }
    Refusal it = byPort.computeIfAbsent(port, _ -> new Refusal());
    it.watchNanos = it.trials == 0 ? nowNanos : it.watchNanos;
    it.probeNanos =
        Instants.after(nowNanos, Instants.doubled(PAUSE_MILLIS, it.trials++, PAUSE_MILLIS_MAX));
  }

  boolean isPaused(ServicePort port, long nowNanos) {
    Refusal it = byPort.get(port);
    return it != null && !Instants.hasCome(it.probeNanos, nowNanos);
  }

  /** Returns the {@code served} ports whose clients are to be watched now. */
  List<ServicePort> toWatch(Predicate<ServicePort> served, long nowNanos) {
    // The ports share one capture, so all that are due within a watch's time take part.
    long soonNanos = Instants.after(nowNanos, WATCH_MILLIS);
    return watched(served)
        .filter(it -> Instants.hasCome(it.getValue().watchNanos, soonNanos))
        .map(Map.Entry::getKey)
        .toList();
  }

  long watchNanos(Predicate<ServicePort> served) {
    return byPort.isEmpty()
        ? Instants.NEVER
        : watched(served)
            .mapToLong(it -> it.getValue().watchNanos)
            .reduce(Instants.NEVER, Instants::earlier);
  }

  private Stream<Map.Entry<ServicePort, Refusal>> watched(Predicate<ServicePort> served) {
    return byPort.entrySet().stream()
        .filter(it -> served.test(it.getKey()))
        .limit(ServiceProbeRound.PORTS_MAX);
  }

  void record(ServicePort port, Observation.Clients clients, long nowNanos) {
    Refusal it = byPort.get(port);
    if (it == null) {
      return;
    }
    boolean accepted = clients == Observation.Clients.ACCEPTED;
    boolean failed = failsClients(port);
    it.failures =
        accepted
            ? 0
            : Math.min(FAILURES, it.failures + (clients == Observation.Clients.UNANSWERED ? 1 : 0));
    it.watchNanos = Instants.after(nowNanos, accepted ? ACCEPTED_MILLIS : WATCH_MILLIS);
    if (failed != failsClients(port)) {
      it.trials = 1;
      it.probeNanos = nowNanos;
    }
  }

  boolean failsClients(ServicePort port) {
    Refusal it = byPort.get(port);
    return it != null && it.failures == FAILURES;
  }
}
