package dev.starling.kube.deadnode.marks.rules;

import dev.starling.kube.model.ObjectName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The Pods of the simulation. Each node has a Pod of "web", which opts in, and of "batch", which
 * does not. The Pod "web-n2" is also the only endpoint of "solo", and "pair" runs on n0 and n1.
 * Each node also has a Pod "db", which serves both "web" and "db", and "db" opts out.
 */
final class SimPods {
  static final Set<ObjectName> OPTED_IN = Set.of(service("web"), service("pair"));
  static final Set<ObjectName> OPTED_OUT = Set.of(service("db"));

  private record Pod(PodRef ref, String node, List<String> services) {}

  private final List<Pod> pods = new ArrayList<>();
  private final Set<PodRef> notReady = new HashSet<>();
  private Set<PodRef> notReadyInSlices = Set.of();

  SimPods(List<String> nodes) {
    for (String node : nodes) {
      add("web", node, node.equals("n2") ? List.of("web", "solo") : List.of("web"));
      add("batch", node, List.of("batch"));
      add("db", node, List.of("web", "db"));
    }
    add("pair", "n0", List.of("pair"));
    add("pair", "n1", List.of("pair"));
  }

  private void add(String app, String node, List<String> services) {
    pods.add(new Pod(new PodRef("shop", app + "-" + node, "uid"), node, services));
  }

  private static ObjectName service(String name) {
    return new ObjectName("shop", name);
  }

  void mark(PodRef pod) {
    notReady.add(pod);
  }

  void kubeletSyncs(String node) {
    pods.stream().filter(pod -> pod.node().equals(node)).map(Pod::ref).forEach(notReady::remove);
  }

  void controllerSyncs() {
    notReadyInSlices = Set.copyOf(notReady);
  }

  List<Slice> slices(Set<String> nodes) {
    return Stream.of("web", "solo", "batch", "pair", "db")
        .map(name -> new Slice(service(name), "IPv4", endpoints(name, nodes)))
        .toList();
  }

  private List<Slice.Endpoint> endpoints(String service, Set<String> nodes) {
    return pods.stream()
        .filter(pod -> pod.services().contains(service))
        .map(
            pod ->
                new Slice.Endpoint(
                    pod.node(),
                    nodes.contains(pod.node()) ? pod.ref() : null,
                    !notReadyInSlices.contains(pod.ref())))
        .toList();
  }
}
