package dev.starling.cli.kubectl;

import dev.starling.cli.Failure;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Finds the speakers' Pods.
 *
 * @param namespace empty for any
 * @param node empty for any
 */
record SpeakerSearch(Kubectl kubectl, String namespace, String node) {
  private static final String LABELS =
      "app.kubernetes.io/name=starling,app.kubernetes.io/component=speaker";
  private static final int NAMES_SHOWN = 10;

  /** For a user who may not list all Pods: the usual namespaces, then that of the context. */
  private static final List<List<String>> USUAL_SCOPES =
      List.of(
          List.of("--namespace=starling-system"), List.of("--namespace=metallb-system"), List.of());

  /** Returns the Pods of the wanted node and namespace, in any state: at least one. */
  List<PodList.Pod> pods() {
    List<PodList.Pod> all = installed();
    List<PodList.Pod> wanted =
        all.stream().filter(pod -> node.isEmpty() || pod.spec().nodeName().equals(node)).toList();
    if (wanted.isEmpty()) {
      throw new Failure(
          "no speaker on the node "
              + node
              + "; there are some on "
              + names(all, DaemonSetPod::node));
    }
    if (wanted.stream().map(pod -> pod.metadata().namespace()).distinct().count() > 1) {
      throw new Failure(
          "there are speakers in the namespaces "
              + names(wanted, DaemonSetPod::namespace)
              + "; choose one with --namespace");
    }
    return wanted;
  }

  /** Returns the Pods to try, Ready ones first. A speaker that is not Ready can still say why. */
  List<DaemonSetPod> candidates() {
    List<DaemonSetPod> wanted = pods().stream().map(DaemonSetPod::of).toList();
    if (wanted.stream().noneMatch(DaemonSetPod::running)) {
      DaemonSetPod pod = wanted.getFirst();
      throw new Failure(
          "no speaker is running"
              + (node.isEmpty() ? "" : " on " + node)
              + "; see 'kubectl describe pod -n %s %s'".formatted(pod.namespace(), pod.name()));
    }
    return wanted.stream()
        .filter(DaemonSetPod::running)
        .sorted(
            Comparator.comparing((DaemonSetPod pod) -> !pod.ready())
                .thenComparing(DaemonSetPod::node))
        .toList();
  }

  private List<PodList.Pod> installed() {
    List<PodList.Pod> pods =
        namespace.isEmpty()
            ? anywhere()
            : list(List.of("--namespace=" + namespace), "list pods in the namespace " + namespace);
    if (pods.isEmpty()) {
      throw new Failure(
          namespace.isEmpty()
              ? "no Pod has the labels " + LABELS + "; install Starling, or check --context"
              : "no speaker in the namespace "
                  + namespace
                  + "; --namespace is that of the speakers, not of a Service, and is optional");
    }
    return pods;
  }

  private List<PodList.Pod> anywhere() {
    String right = "list pods in all namespaces, or in the one that you give with --namespace";
    try {
      return list(List.of("--all-namespaces"), right);
    } catch (Kubectl.Forbidden everywhere) {
      for (List<String> scope : USUAL_SCOPES) {
        try {
          List<PodList.Pod> pods = list(scope, right);
          if (!pods.isEmpty()) {
            return pods;
          }
        } catch (Kubectl.Forbidden _) {
          // The next namespace may be open to this user.
        }
      }
      throw everywhere;
    }
  }

  private List<PodList.Pod> list(List<String> scope, String right) {
    List<String> words =
        new ArrayList<>(List.of("get", "pods", "--selector=" + LABELS, "--output=json"));
    words.addAll(scope);
    byte[] json = kubectl.run(words, right).getBytes(StandardCharsets.UTF_8);
    try {
      return Json.read(json, PodList.class).items();
    } catch (IOException _) {
      throw new Failure("'kubectl get pods --output=json' printed no valid JSON");
    }
  }

  private static String names(List<PodList.Pod> pods, Function<DaemonSetPod, String> name) {
    List<String> names =
        pods.stream()
            .map(DaemonSetPod::of)
            .map(name)
            .filter(each -> !each.isEmpty())
            .distinct()
            .sorted()
            .toList();
    return String.join(", ", names.subList(0, Math.min(names.size(), NAMES_SHOWN)))
        + (names.size() > NAMES_SHOWN ? ", ..." : "");
  }
}
