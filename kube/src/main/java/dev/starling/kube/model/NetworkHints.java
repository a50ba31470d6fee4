package dev.starling.kube.model;

import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The condition NetworkUnavailable, the only state that excludes a Node without an operator's wish.
 * It merely ranks the node last. The {@link Resolver} would exclude the node, as MetalLB does, so
 * it must not see the condition.
 */
public final class NetworkHints {
  private static final String CONDITION = "NetworkUnavailable";

  private NetworkHints() {}

  public static boolean isSetOn(@Nullable KubeNode node) {
    return node != null && "True".equals(node.conditions().get(CONDITION));
  }

  /** Returns the snapshot in which the condition excludes no Node. */
  public static Snapshot without(Snapshot all) {
    if (all.nodes().values().stream().noneMatch(NetworkHints::isSetOn)) {
      return all;
    }
    SortedMap<String, KubeNode> nodes = new TreeMap<>(all.nodes());
    nodes.replaceAll((_, node) -> isSetOn(node) ? without(node) : node);
    return new Snapshot(all.services(), all.endpoints(), nodes, all.speakers(), all.metalLb());
  }

  private static KubeNode without(KubeNode node) {
    SortedMap<String, String> conditions = new TreeMap<>(node.conditions());
    conditions.remove(CONDITION);
    return new KubeNode(
        node.name(),
        node.labels(),
        node.annotations(),
        conditions,
        node.taints(),
        node.unschedulable(),
        node.addresses());
  }
}
