package dev.starling.cli.feature.marks;

import dev.starling.cli.doctor.DoctorFeature;
import dev.starling.cli.doctor.rules.Finding;
import dev.starling.cli.doctor.rules.Right;
import dev.starling.cli.doctor.rules.Topic;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.ApiRefusedException;
import dev.starling.kube.deadnode.marks.PodRequests;
import dev.starling.membership.ShellWords;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.marks.DeadNodeMode;
import dev.starling.settings.config.marks.MarkSettings;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Works out where a speaker must be allowed to mark Pods, and how an operator allows that. */
final class MarkRights {
  private static final String MARK_REMEDY =
      "Add the namespace to the chart's deadNodes.namespaces, or install the component dead-nodes"
          + " and bind its role.";
  private static final String MARK_ALL_REMEDY =
      "Apply the chart with deadNodes.enabled=true, or the component dead-nodes-all.";

  private MarkRights() {}

  /**
   * Returns the right for all namespaces, or else one for each namespace with a Service that opts
   * in.
   */
  static DoctorFeature.ApiNeeds needs(SpeakerSettings config, ApiConnection api)
      throws IOException {
    MarkSettings marks = MarkSettings.of(config);
    if (marks.mode() == DeadNodeMode.IGNORE) {
      return DoctorFeature.ApiNeeds.NONE;
    }
    Set<String> namespaces = marks.allServices() ? Set.of("") : optedInNamespaces(api, config);
    if (namespaces == null) {
      return DoctorFeature.ApiNeeds.NONE;
    }
    return new DoctorFeature.ApiNeeds(
        marks.mode() == DeadNodeMode.MARK
            ? namespaces.stream().map(MarkRights::toMarkPods).toList()
            : List.of(),
        namespaces.isEmpty() ? List.of(noServiceOptsIn()) : List.of());
  }

  static DoctorFeature.@Nullable Grant grantOf(Right right, String user, String daemonSet) {
    if (!right.equals(toMarkPods(right.namespace()))) {
      return null;
    }
    String remedy = right.namespace().isEmpty() ? MARK_ALL_REMEDY : MARK_REMEDY;
    return new DoctorFeature.Grant(remedy, bindMarking(user, daemonSet, right));
  }

  /** Returns the right that marking needs in a namespace, or with an empty one in all. */
  private static Right toMarkPods(String namespace) {
    return Right.optional(
        List.of("patch"), "", "pods/status", namespace, "", "kubernetes.deadNodes");
  }

  private static @Nullable Set<String> optedInNamespaces(ApiConnection api, SpeakerSettings config)
      throws IOException {
    try {
      return new PodRequests(api, config.node()).optedInNamespaces();
    } catch (ApiRefusedException _) {
      // The right to list Services has a finding of its own.
      return null;
    }
  }

  /** Returns the warning that {@code kubernetes.deadNodes} has no effect. */
  private static Finding noServiceOptsIn() {
    return Topic.API_RIGHTS.warning(
        "kubernetes.deadNodes has no effect, because no Service of type LoadBalancer opts in.",
        "Annotate such a Service with starling.dev/mark-dead-pods=true.");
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
}
