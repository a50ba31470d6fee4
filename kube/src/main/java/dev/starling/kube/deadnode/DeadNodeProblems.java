package dev.starling.kube.deadnode;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.kube.deadnode.rules.Avoidance;
import dev.starling.kube.deadnode.rules.MarkerStatus;
import dev.starling.kube.deadnode.rules.RedrawTrials;
import dev.starling.kube.deadnode.rules.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Diagnoses what would keep the Pods of a dead node from being avoided or marked. */
public final class DeadNodeProblems {
  private static final int NAMES_MAX = 5;

  private DeadNodeProblems() {}

  static Problem ended(String cause) {
    return ProblemCode.DEAD_NODE_MARKING_ENDED.of(
        "An internal error has ended the marking of dead nodes' Pods: " + cause + ".",
        "Restart this speaker, and report the error with its log.");
  }

  public static Problem notAvoided(String cause) {
    return ProblemCode.DEAD_PODS_NOT_AVOIDED.of(
        "Requests to a dead node's Pods will fail until those are marked, or else for about 50 s, because "
            + cause
            + ".",
        "See docs/guides/dead-nodes.md. To accept that, set kubernetes.avoidDeadPods: false.");
  }

  public static List<Problem> ofAvoidance(String obstacle, List<String> unprobed) {
    if (!obstacle.isEmpty()) {
      return List.of(notAvoided(obstacle));
    }
    String probes = "no probe of TCP port " + DeadNodeProber.KUBELET_PORT + " is answered by ";
    return unprobed.isEmpty() ? List.of() : List.of(notAvoided(probes + listed(unprobed)));
  }

  /** The rule goes to the end of the chain, so that network policies still come first. */
  public static Optional<Problem> ofFirewall(RedrawTrials trials) {
    List<String> commands =
        Stream.of(false, true)
            .filter(trials::isBlocked)
            .map(ipv6 -> ipv6 ? "ip6tables" : "iptables")
            .map(it -> "'" + it + " -A FORWARD -i lo -m conntrack --ctstate DNAT -j ACCEPT'")
            .toList();
    return commands.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ProblemCode.DEAD_PODS_NOT_AVOIDED.of(
                "Requests of this node's Pods cannot avoid a dead node's Pods without a delay of a"
                    + " second or more, because the firewall's forward chain drops a translated"
                    + " test packet that arrives on lo.",
                "Run "
                    + String.join(" and ", commands)
                    + " at each boot, or add 'iifname lo ct status dnat accept' to the forward"
                    + " chain of nftables. The speaker tests again within a minute."));
  }

  /** Says whose Pods are avoided, and what still fails. */
  public static Optional<Problem> avoided(Avoidance.Rules rules, String gap) {
    List<String> nodes =
        rules.avoided().values().stream()
            .map(it -> it.isEmpty() ? "a node that the previous speaker found dead" : it)
            .distinct()
            .sorted()
            .toList();
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ProblemCode.DEAD_PODS_AVOIDED.of(
                "New requests avoid the Pods of "
                    + listed(nodes)
                    + ", except a Service's last. Direct connections, as from an ingress controller, "
                    + (rules.refused().isEmpty()
                        ? "may hang while Kubernetes lists those Pods as ready."
                        : "are refused, because no API server can take a mark.")
                    + (rules.confined().isEmpty()
                        ? ""
                        : " Requests for "
                            + listed(rules.confined())
                            + " still go there, because topology hints allow no other Pod.")
                    + (gap.isEmpty()
                        ? ""
                        : " Requests of Pods may still fail, because " + gap + "."),
                "Repair that node if it is down. A Pod gets requests again when it serves."));
  }

  public static List<Problem> of(
      MarkerStatus status,
      List<String> misspelt,
      boolean allServices,
      String home,
      String account) {
    List<Problem> problems = new ArrayList<>();
    if (!misspelt.isEmpty()) {
      problems.add(
          ProblemCode.DEAD_NODE_ANNOTATION_INVALID.of(
              "The annotation "
                  + Scope.ANNOTATION
                  + " of "
                  + listed(misspelt)
                  + " is neither true nor false, and "
                  + (allServices ? "counts as false." : "is ignored."),
              "Set it to true or false."));
    }
    if (!status.denied().isEmpty()) {
      problems.add(rightMissing(status.denied(), allServices, home, account));
    } else if (!status.refusal().isEmpty()) {
      problems.add(
          ProblemCode.DEAD_NODE_MARK_REFUSED.of(
              "The API server has refused to mark a Pod: " + status.refusal() + ".",
              "Check the RoleBinding, and the admission policies and webhooks for pods/status."));
    }
    if (!status.unprobed().isEmpty()) {
      problems.add(
          ProblemCode.DEAD_NODE_PROBE_UNANSWERED.of(
              "No probe is answered by "
                  + listed(status.unprobed())
                  + ", so Pods there are never marked.",
              "Allow TCP port " + DeadNodeProber.KUBELET_PORT + " between the nodes."));
    }
    if (!status.paused().isEmpty()) {
      problems.add(
          ProblemCode.DEAD_NODE_MARKS_PAUSED.of(
              "The Pods of "
                  + listed(status.paused())
                  + " get no mark for up to five minutes, because they outlived"
                  + " their last mark.",
              "Find out why the host was silent for over a second. The pause ends by itself."));
    }
    return problems;
  }

  private static Problem rightMissing(
      List<String> denied, boolean allServices, String home, String account) {
    String binding =
        "%1$s --clusterrole=%1$s --serviceaccount=%2$s:%3$s"
            .formatted(account + "-dead-nodes", home, account);
    return ProblemCode.DEAD_NODE_RIGHT_MISSING.of(
        (allServices ? "Marking is on for all Services" : "A Service opts in to marking")
            + ", but the speakers may not patch pods/status in "
            + listed(denied)
            + ".",
        allServices
            ? "Apply the chart with deadNodes.enabled=true, or the component dead-nodes-all."
                + " If only the binding is missing, run: kubectl create clusterrolebinding "
                + binding
            : "Install the component dead-nodes, and run: kubectl -n "
                + denied.getFirst()
                + " create rolebinding "
                + binding);
  }

  private static String listed(List<String> names) {
    String first = String.join(", ", names.subList(0, Math.min(names.size(), NAMES_MAX)));
    return names.size() > NAMES_MAX
        ? first + " and " + (names.size() - NAMES_MAX) + " more"
        : first;
  }
}
