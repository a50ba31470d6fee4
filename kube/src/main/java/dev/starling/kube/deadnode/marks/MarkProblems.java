package dev.starling.kube.deadnode.marks;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.marks.MarkProblem;
import dev.starling.kube.deadnode.DeadNodeProber;
import dev.starling.kube.deadnode.hosts.NameList;
import dev.starling.kube.deadnode.marks.rules.MarkerStatus;
import dev.starling.kube.deadnode.marks.rules.Scope;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells the operator what would keep the Pods of a dead node from being marked as not ready, with
 * the remedy.
 *
 * <p>Marking does nothing until a node dies. A missing right, a misspelt annotation or a firewall
 * that drops the probes would thus go unnoticed until the outage in which the marks were needed.
 * These problems show them in the status beforehand. Another explains why a node gets no mark for
 * five minutes after a false one. {@code MarkProblemsTest} checks the commands in the remedies.
 */
public final class MarkProblems {

  private MarkProblems() {}

  static Problem ended(String cause) {
    return MarkProblem.DEAD_NODE_MARKING_ENDED.of(
        "An internal error has ended the marking of dead nodes' Pods: " + cause + ".",
        "Restart this speaker, and report the error with its log.");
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
          MarkProblem.DEAD_NODE_ANNOTATION_INVALID.of(
              "The annotation "
                  + Scope.ANNOTATION
                  + " of "
                  + NameList.of(misspelt)
                  + " is neither true nor false, and "
                  + (allServices ? "counts as false." : "is ignored."),
              "Set it to true or false."));
    }
    if (!status.denied().isEmpty()) {
      problems.add(rightMissing(status.denied(), allServices, home, account));
    } else if (!status.refusal().isEmpty()) {
      problems.add(
          MarkProblem.DEAD_NODE_MARK_REFUSED.of(
              "The API server has refused to mark a Pod: " + status.refusal() + ".",
              "Check the RoleBinding, and the admission policies and webhooks for pods/status."));
    }
    if (!status.unprobed().isEmpty()) {
      problems.add(
          MarkProblem.DEAD_NODE_PROBE_UNANSWERED.of(
              "No probe is answered by "
                  + NameList.of(status.unprobed())
                  + ", so Pods there are never marked.",
              "Allow TCP port " + DeadNodeProber.KUBELET_PORT + " between the nodes."));
    }
    if (!status.paused().isEmpty()) {
      problems.add(
          MarkProblem.DEAD_NODE_MARKS_PAUSED.of(
              "The Pods of "
                  + NameList.of(status.paused())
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
    return MarkProblem.DEAD_NODE_RIGHT_MISSING.of(
        (allServices ? "Marking is on for all Services" : "A Service opts in to marking")
            + ", but the speakers may not patch pods/status in "
            + NameList.of(denied)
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
}
