package dev.starling.speaker.core.probe;

import dev.starling.membership.Problem;
import dev.starling.membership.ProblemCode;
import java.util.ArrayList;
import java.util.List;

/** Puts the failed probes into words. */
final class ProbeProblems {
  private static final int PORTS_MAX = 8;

  private ProbeProblems() {}

  static List<Problem> of(Rounds rounds, boolean fromFile) {
    List<Problem> problems = new ArrayList<>();
    if (rounds.proxy.hasFailed()) {
      problems.add(
          ProblemCode.SERVICE_PROXY_UNHEALTHY.of(
              "this node ranks last: its kube-proxy reports that it cannot apply changes, while"
                  + " that of another node is healthy",
              "read the log of kube-proxy on this node, and restart it"));
    }
    rounds.verdicts.failed.entrySet().stream()
        .limit(PORTS_MAX)
        .forEach(
            it ->
                problems.add(
                    ProblemCode.SERVICE_PROBE_FAILED.of(
                        ("this node ranks last for %s: it fails the probes of %s,"
                                + " which another node has passed")
                            .formatted(rounds.target(it.getKey()).service(), it.getKey().text()),
                        fromFile
                            ? remedy(it.getKey(), it.getValue())
                            : "check this node's network plugin, service proxy and firewall")));
    return problems;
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
