package dev.starling.kube.deadnode.avoid;

import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.watch.readers.CountedSlice.Pod;
import dev.starling.kube.watch.readers.Hints;
import java.util.List;
import java.util.function.Function;

/** This node's name and zone, by which its kube-proxy follows topology hints. */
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
