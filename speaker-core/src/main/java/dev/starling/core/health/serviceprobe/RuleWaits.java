package dev.starling.core.health.serviceprobe;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The new IPs that wait for the service proxy's rule. A SYN that precedes the rule leaves a
 * conntrack entry without NAT, which blocks the client's port for two minutes.
 */
final class RuleWaits {
  /** kube-proxy applies changes once a second. */
  private static final long WAIT_MILLIS = 2_000;

  private final Map<ServicePort, Long> untilNanos = new LinkedHashMap<>();
  private Set<ServiceIp> ips = Set.of();

  void add(List<ServicePort> ports, long nowNanos) {
    ports.forEach(port -> untilNanos.putIfAbsent(port, Instants.after(nowNanos, WAIT_MILLIS)));
    end(_ -> false);
  }

  void end(Predicate<ServiceIp> over) {
    untilNanos.keySet().removeIf(port -> over.test(port.ip()));
    ips = untilNanos.keySet().stream().map(ServicePort::ip).collect(Collectors.toSet());
  }

  void expire(long nowNanos) {
    if (untilNanos.values().removeIf(it -> Instants.hasCome(it, nowNanos))) {
      end(_ -> false);
    }
  }

  List<ServicePort> next() {
    return untilNanos.keySet().stream().limit(ServiceProbeRound.PORTS_MAX).toList();
  }

  Set<ServiceIp> ips() {
    return ips;
  }

  long deadlineNanos() {
    return untilNanos.isEmpty() ? Instants.NEVER : untilNanos.values().iterator().next();
  }
}
