package dev.starling.kube.deadnode.avoid;

import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.watch.readers.CountedSlice.Pod;
import dev.starling.kube.watch.readers.Hints;
import java.util.List;
import java.util.function.Function;

/**
 * This node's name and zone, by which its kube-proxy follows topology hints.
 *
 * <p>Suppose that a Service has a dead Pod in n1's zone and a live one in another. With hints, n1's
 * kube-proxy picks the dead Pod however often it is made to pick again, so avoiding that Pod cannot
 * help. This record repeats kube-proxy's choice, so that the status can name such a Service.
 * Otherwise it would claim that those requests avoid the dead node ({@code
 * AvoidedPodsTest#aServiceIsNamedIfItsHintsLeaveOnlyTheDeadPod}).
 */
public record NodeZone(String node, String zone) {
  private static final String ZONE_LABEL = "topology.kubernetes.io/zone";

  public static NodeZone of(String node, Snapshot snapshot) {
    KubeNode own = snapshot.nodes().get(node);
    return new NodeZone(node, own == null ? "" : own.labels().getOrDefault(ZONE_LABEL, ""));
  }

  /** Returns those of a Service's ready Pods among which kube-proxy picks. */
  List<Pod> choices(List<Pod> ready) {
    List<Pod> forNode = hinted(ready, Hints::nodes, node);
    List<Pod> preferred = forNode.isEmpty() ? hinted(ready, Hints::zones, zone) : forNode;
    return preferred.isEmpty() ? ready : preferred;
  }

  /** kube-proxy ignores a kind of hint unless each ready Pod has one. */
  private static List<Pod> hinted(List<Pod> ready, Function<Hints, List<String>> kind, String own) {
    return ready.stream().anyMatch(it -> kind.apply(it.hints()).isEmpty())
        ? List.of()
        : ready.stream().filter(it -> kind.apply(it.hints()).contains(own)).toList();
  }
}
