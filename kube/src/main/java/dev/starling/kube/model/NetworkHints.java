package dev.starling.kube.model;

import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns the Node condition NetworkUnavailable from an exclusion into a hint.
 *
 * <p>It is the only state that excludes a Node without an operator's wish: Calico, for example,
 * sets it during its own upgrade, while the node still forwards. The {@link Resolver} would exclude
 * the node, as MetalLB does, so each upgrade would move its IPs, or silence those that have no
 * other candidate. So {@code ClusterPlanner} hides the condition from the resolver, and tells the
 * core instead. The node keeps its IPs while it passes its service probes. {@code
 * ClusterPlannerTest.networkUnavailableExcludesNoNode} shows that.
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
