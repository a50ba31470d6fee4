package dev.starling.core.health.serviceprobe;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts the failed probes into words. */
final class ServiceProbeProblems {
  private static final int PORTS_MAX = 8;
  private static final String POD_NETWORK_REMEDY =
      "check this node's network plugin, service proxy and firewall";
  private static final String WAIT =
      "takes no IP from a serving node until a probe shows that its Pod network works, or %s s pass"
          .formatted(PodNetwork.WAIT_MILLIS / 1_000);

  private ServiceProbeProblems() {}

  /** Takes the IPs that are {@code following} the verdict on the Pod network. */
  static List<Problem> of(
      Rounds rounds,
      Set<ServicePort> demoted,
      Set<ServiceIp> following,
      Predicate<ServiceIp> served,
      boolean fromFile) {
    List<Problem> problems = new ArrayList<>();
    if (!following.isEmpty()) {
      problems.add(
          ProblemCode.SERVICE_PROBE_FAILED.of(
              "this node ranks last for Services without a verdict of their own: probes through it"
                  + " miss Pods on other nodes, which they reach through another node",
              POD_NETWORK_REMEDY));
    }
    if (rounds.proxy.hasFailed()) {
      problems.add(
          ProblemCode.SERVICE_PROXY_UNHEALTHY.of(
              "this node ranks last: its kube-proxy reports that it cannot apply changes, while"
                  + " that of another node is healthy",
              "read the log of kube-proxy on this node, and restart it"));
    }
    rounds.verdicts.failed.entrySet().stream()
        .filter(it -> demoted.contains(it.getKey()))
        .limit(PORTS_MAX)
        .forEach(
            it ->
                problems.add(
                    ProblemCode.SERVICE_PROBE_FAILED.of(
                        ("this node ranks last for %s: it fails the probes of %s,"
                                + " which another node has passed")
                            .formatted(rounds.target(it.getKey()).service(), it.getKey().text()),
                        fromFile ? remedy(it.getKey(), it.getValue()) : POD_NETWORK_REMEDY)));
    RefusedPorts refused = rounds.verdicts.refused;
    refused.ports().stream()
        .filter(
            it ->
                fromFile
                    && refused.failsClients(it)
                    && served.test(it.ip())
                    && !rounds.verdicts.trial(it).isBehind())
        .limit(PORTS_MAX)
        .forEach(
            it ->
                problems.add(
                    ProblemCode.SERVICE_UNREACHABLE.of(
                        "%s of %s answers neither its clients nor the probes, and no other node is known to be better"
                            .formatted(it.text(), rounds.target(it).service()),
                        "accept TCP port %s in each host's firewall, and check where the server listens; if clients do not use that port, correct probePorts"
                            .formatted(it.port()))));
    return problems;
  }

  /** Returns why a round has not probed one of its ports, or null if it has. */
  static @Nullable String obstacle(RoundResult result, ServicePort port) {
    Observation seen = result.ports().get(port);
    if (seen == null) {
      return result.remote()
          ? "the peer is in another subnet"
          : "the peer could not send a probe, or it was lost";
    }
    return seen.equals(Observation.PRIVATE)
        ? "it listens only on loopback; name the clients' ports in probePorts"
        : null;
  }

  static List<String> notes(PortVerdicts verdicts, Set<ServicePort> demoted, boolean waits) {
    return Stream.of(
            Stream.of(WAIT).filter(_ -> waits),
            verdicts.refused.ports().stream()
                .filter(it -> !demoted.contains(it))
                .map(it -> it.text() + " refuses the probes" + explanation(verdicts, it)),
            verdicts.unprobed.entrySet().stream()
                .map(it -> it.getKey().text() + " is not probed: " + it.getValue()))
        .flatMap(notes -> notes)
        .limit(PORTS_MAX)
        .toList();
  }

  private static String explanation(PortVerdicts verdicts, ServicePort port) {
    if (verdicts.excused.contains(port)) {
      return ", but answers this node itself; a network policy may refuse the peers";
    }
    return verdicts.failed.containsKey(port)
        ? ", but no client is seen to fail"
        : "; check the port, its server and the firewall";
  }

  private static String remedy(ServicePort port, Observation.Listening listening) {
    return switch (listening) {
      case NOT_AT_ALL -> "start the server of TCP port " + port.port() + " on this host";
      case ON_OTHER_ADDRESSES ->
          "let this host's server listen on all addresses, or on " + port.text();
      default ->
          "accept TCP port " + port.port() + " in this host's firewall, as on the other hosts";
    };
  }
}
