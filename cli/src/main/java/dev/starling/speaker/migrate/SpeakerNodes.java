package dev.starling.speaker.migrate;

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
  static final Tree DEFAULTS =
      Tree.of(
          "nodeSelector",
          Tree.of(OS, "linux"),
          "tolerations",
          List.of(
              toleration("node-role.kubernetes.io/control-plane", "NoSchedule"),
              toleration("node-role.kubernetes.io/master", "NoSchedule")));

  /** The alternatives of a node affinity. An empty one stands for every node. */
  private final Set<Tree> terms = new LinkedHashSet<>();

  private final Set<String> nodes = new HashSet<>();

  void add(Workload workload, Inventory cluster) {
    nodes.addAll(workload.nodes(cluster));
    Tree pod = workload.pod();
    if (workload.isStatic()) {
      terms.add(Tree.of("matchFields", List.of(in("metadata.name", pod.text("nodeName")))));
      return;
    }
    List<Tree> given = pod.items("affinity", "nodeAffinity", REQUIRED, "nodeSelectorTerms");
    for (Tree term : given.isEmpty() ? List.of(Tree.NONE) : given) {
      addTerm(term.merge(Tree.of("matchLabels", pod.at("nodeSelector"))));
    }
  }

  void add(Tree selector, Inventory cluster) {
    nodes.addAll(cluster.nodesMatching(selector));
    addTerm(selector);
  }

  private void addTerm(Tree selector) {
    List<Tree> expressions = expressions(selector);
    expressions.remove(in(OS, "linux"));
    terms.add(Tree.of("matchExpressions", expressions, "matchFields", selector.at("matchFields")));
  }

  /** Returns all requirements of a label selector as expressions. */
  static List<Tree> expressions(Tree selector) {
    List<Tree> all = new ArrayList<>(selector.items("matchExpressions"));
    selector.fields("matchLabels").forEach((key, value) -> all.add(in(key, value.text())));
    return all;
  }

  private static Tree in(String key, String value) {
    return Tree.of("key", key, "operator", "In", "values", List.of(value));
  }

  private static Tree toleration(String key, String effect) {
    return Tree.of("key", key, "operator", "Exists", "effect", effect);
  }

  /** Names each taint: a toleration of all would keep a dead node in the quorum. */
  Tree values(Inventory cluster) {
    Set<Tree> tolerations = new LinkedHashSet<>(DEFAULTS.items("tolerations"));
    boolean more =
        tolerations.addAll(
            cluster.nodes().stream()
                .filter(node -> nodes.contains(node.name()))
                .flatMap(node -> node.items("spec", "taints").stream())
                .filter(taint -> !taint.text("key").startsWith("node.kubernetes.io/"))
                .map(taint -> toleration(taint.text("key"), taint.text("effect")))
                .toList());
    Tree required = Tree.of("nodeSelectorTerms", terms.contains(Tree.of()) ? null : terms);
    return Tree.of(
        "affinity",
        Tree.of("nodeAffinity", Tree.of(REQUIRED, required)),
        "tolerations",
        more ? tolerations : null);
  }
}
