package dev.starling.migrate.kubernetes;

import dev.starling.kube.client.json.JsonTree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Places the speakers on the nodes that announce for the origins. */
final class SpeakerNodes {
  private static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
  private static final String OS = "kubernetes.io/os";

  /** As in the chart's values.yaml. */
  static final JsonTree DEFAULTS =
      JsonTree.of(
          "nodeSelector",
          JsonTree.of(OS, "linux"),
          "tolerations",
          List.of(
              toleration("node-role.kubernetes.io/control-plane", "NoSchedule"),
              toleration("node-role.kubernetes.io/master", "NoSchedule")));

  /** The alternatives of a node affinity. An empty one stands for every node. */
  private final Set<JsonTree> terms = new LinkedHashSet<>();

  private final Set<String> nodes = new HashSet<>();

  void add(Workload workload, Inventory cluster) {
    nodes.addAll(workload.nodes(cluster));
    JsonTree pod = workload.pod();
    if (workload.isStatic()) {
      terms.add(JsonTree.of("matchFields", List.of(in("metadata.name", pod.text("nodeName")))));
      return;
    }
    List<JsonTree> given = pod.items("affinity", "nodeAffinity", REQUIRED, "nodeSelectorTerms");
    for (JsonTree term : given.isEmpty() ? List.of(JsonTree.NONE) : given) {
      addTerm(term.merge(JsonTree.of("matchLabels", pod.at("nodeSelector"))));
    }
  }

  void add(JsonTree selector, Inventory cluster) {
    nodes.addAll(cluster.nodesMatching(selector));
    addTerm(selector);
  }

  private void addTerm(JsonTree selector) {
    List<JsonTree> expressions = expressions(selector);
    expressions.remove(in(OS, "linux"));
    terms.add(
        JsonTree.of("matchExpressions", expressions, "matchFields", selector.at("matchFields")));
  }

  /** Returns all requirements of a label selector as expressions. */
  static List<JsonTree> expressions(JsonTree selector) {
    List<JsonTree> all = new ArrayList<>(selector.items("matchExpressions"));
    selector.fields("matchLabels").forEach((key, value) -> all.add(in(key, value.text())));
    return all;
  }

  private static JsonTree in(String key, String value) {
    return JsonTree.of("key", key, "operator", "In", "values", List.of(value));
  }

  private static JsonTree toleration(String key, String effect) {
    return JsonTree.of("key", key, "operator", "Exists", "effect", effect);
  }

  /** Names each taint: a toleration of all would keep a dead node in the quorum. */
  JsonTree values(Inventory cluster) {
    Set<JsonTree> tolerations = new LinkedHashSet<>(DEFAULTS.items("tolerations"));
    boolean more =
        tolerations.addAll(
            cluster.nodes().stream()
                .filter(node -> nodes.contains(node.name()))
                .flatMap(node -> node.items("spec", "taints").stream())
                .filter(taint -> !taint.text("key").startsWith("node.kubernetes.io/"))
                .map(taint -> toleration(taint.text("key"), taint.text("effect")))
                .toList());
    JsonTree required =
        JsonTree.of("nodeSelectorTerms", terms.contains(JsonTree.of()) ? null : terms);
    return JsonTree.of(
        "affinity",
        JsonTree.of("nodeAffinity", JsonTree.of(REQUIRED, required)),
        "tolerations",
        more ? tolerations : null);
  }
}
