package dev.starling.cli.doctor.rules;

import dev.starling.membership.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reports the rights that the API server denies. */
public final class RightsCheck {
  private static final String REMEDY =
      "Apply the manifests or the chart again with that feature, or grant the right.";
  private static final String MARK_REMEDY =
      "Add the namespace to the chart's deadNodes.namespaces, or install the component dead-nodes"
          + " and bind its role.";
  private static final String MARK_ALL_REMEDY =
      "Apply the chart with deadNodes.enabled=true, or the component dead-nodes-all.";

  private RightsCheck() {}

  /**
   * Judges the reviews.
   *
   * @param user who the API server takes this process for; empty if it does not say
   * @param denied the denied verbs of each right that was reviewed
   */
  public static List<Finding> judge(
      String user, String daemonSet, Map<Right, List<String>> denied) {
    String who = user.isEmpty() ? "This account" : user;
    List<Finding> found = new ArrayList<>();
    denied.forEach(
        (right, verbs) -> {
          if (!verbs.isEmpty() && right.equals(Right.toMarkPods(right.namespace()))) {
            String remedy = right.namespace().isEmpty() ? MARK_ALL_REMEDY : MARK_REMEDY;
            Finding finding = denial(who, right, verbs, remedy);
            found.add(
                user.isEmpty() ? finding : finding.fixedBy(bindMarking(user, daemonSet, right)));
          } else if (!verbs.isEmpty()) {
            Finding finding = denial(who, right, verbs, REMEDY);
            found.add(user.isEmpty() ? finding : finding.fixedBy(grant(user, right, verbs)));
          }
        });
    return Topic.API_RIGHTS.orPass(found, who + " has every right that the settings need.");
  }

  /** Returns the warning that {@code kubernetes.deadNodes} has no effect. */
  public static Finding noServiceOptsIn() {
    return Topic.API_RIGHTS.warning(
        "kubernetes.deadNodes has no effect, because no Service of type LoadBalancer opts in.",
        "Annotate such a Service with starling.dev/mark-dead-pods=true.");
  }

  private static Finding denial(String who, Right right, List<String> verbs, String remedy) {
    String message =
        "%s may not %s %s in %s (for %s)."
            .formatted(
                who,
                String.join(", ", verbs),
                (right.spelled() + " " + right.name()).strip(),
                right.namespace().isEmpty() ? "all namespaces" : right.namespace(),
                right.purpose());
    return right.essential()
        ? Topic.API_RIGHTS.failure(message, remedy)
        : Topic.API_RIGHTS.warning(message, remedy);
  }

  /* A role of its own would lack the admission policy that is installed with this one. */
  private static String bindMarking(String user, String daemonSet, Right right) {
    String create =
        right.namespace().isEmpty()
            ? "create clusterrolebinding"
            : "-n " + ShellWords.word(right.namespace()) + " create rolebinding";
    return "kubectl %1$s %2$s --clusterrole=%2$s --user=%3$s"
        .formatted(create, daemonSet + "-dead-nodes", ShellWords.word(user));
  }

  private static String grant(String user, Right right, List<String> verbs) {
    boolean everywhere = right.namespace().isEmpty();
    String kubectl = everywhere ? "kubectl" : "kubectl -n " + ShellWords.word(right.namespace());
    String kind = everywhere ? "clusterrole" : "role";
    String name = "starling-" + String.join("-", verbs) + "-" + right.resource().replace('/', '-');
    String only = right.name().isEmpty() ? "" : " --resource-name=" + ShellWords.word(right.name());
    String role = "--verb=" + String.join(",", verbs) + " --resource=" + right.spelled() + only;
    String binding = "--" + kind + "=" + name + " --user=" + ShellWords.word(user);
    return String.join(" ", kubectl, "create", kind, name, role)
        + " && "
        + String.join(" ", kubectl, "create", kind + "binding", name, binding);
  }
}
