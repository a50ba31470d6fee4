package dev.starling.speaker.kube.deadnode.rules;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.kube.model.KubeService;
import dev.starling.speaker.kube.model.ObjectName;
import dev.starling.speaker.kube.model.Snapshot;
import dev.starling.speaker.kube.model.SpeakerPod;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the feature covers.
 *
 * @param nodes the addresses of each node that has a speaker's Pod
 * @param services the Services that opt in
 */
public record Scope(SortedMap<String, List<ServiceIp>> nodes, Set<ObjectName> services) {
  /** A Service opts in with the value {@code "true"}. */
  public static final String ANNOTATION = "starling.dev/mark-dead-pods";

  static final Scope NONE = new Scope(Collections.emptySortedMap(), Set.of());

  private static final int ADDRESSES_MAX = 2;

  /** Extracts the scope from a snapshot that has kept {@link #ANNOTATION}. */
  public static Scope of(Snapshot snapshot) {
    SortedMap<String, List<ServiceIp>> nodes = new TreeMap<>();
    for (SpeakerPod pod : snapshot.speakers().values()) {
      String node = pod.node();
      if (node != null && !pod.isOver()) {
        List<ServiceIp> addresses =
            pod.addresses().stream()
                .flatMap(text -> Stream.ofNullable(ServiceIp.parse(text)))
                .limit(ADDRESSES_MAX)
                .toList();
        nodes.merge(node, addresses, (first, second) -> first.isEmpty() ? second : first);
      }
    }
    return new Scope(
        nodes,
        snapshot.services().values().stream()
            .filter(Scope::optsIn)
            .map(KubeService::name)
            .collect(Collectors.toSet()));
  }

  /** Tests the annotation. */
  public static boolean optsIn(KubeService service) {
    return value(service).equalsIgnoreCase("true");
  }

  /** Returns the Services whose annotation is neither true nor false, in order. */
  public static List<String> misspelt(Collection<KubeService> services) {
    return services.stream()
        .filter(service -> !optsIn(service) && !value(service).equalsIgnoreCase("false"))
        .map(service -> service.name().namespace() + "/" + service.name().name())
        .sorted()
        .toList();
  }

  private static String value(KubeService service) {
    return service.annotations().getOrDefault(ANNOTATION, "false").strip();
  }

  SortedSet<String> namespaces() {
    return services.stream()
        .map(ObjectName::namespace)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
