package dev.starling.kube.deadnode.marks.rules;

import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.hosts.NodeAddresses;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceVerdict;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.WithheldReason;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes and Services are covered when a dead node's Pods are marked as not ready. {@code
 * DeadNodes} derives it from each snapshot and plan, and {@link Marker} marks no Pod outside it.
 *
 * <p>A mark changes someone else's Pod, and may make its operator start a failover. So by default
 * only a Service with the annotation is covered ({@link #of}). The settings can add all Services
 * that Starling serves ({@link #ofAll}), which leaves out those of another load balancer, and all
 * others with a cluster IP ({@link #withBackends}). A Service can then opt out. {@code
 * DeadNodesTest} has the cases.
 *
 * @param nodes the addresses of each node that has a speaker's Pod
 * @param services the Services whose Pods are marked
 * @param optedOut the Services whose Pods are spared, even if they serve one of {@code services}
 * @param backends whether all other Services with a cluster IP are covered too
 */
public record Scope(
    SortedMap<String, List<ServiceIp>> nodes,
    Set<ObjectName> services,
    Set<ObjectName> optedOut,
    boolean backends) {
  /** Stands for every namespace. No namespace can have this name. */
  public static final String EVERYWHERE = "all namespaces";

  /** A Service opts in with the value {@code "true"}, and out with {@code "false"}. */
  public static final String ANNOTATION = "starling.dev/mark-dead-pods";

  static final Scope NONE = new Scope(Collections.emptySortedMap(), Set.of(), Set.of());

  /** The verdicts on a Service that is another load balancer's, or nobody's yet. */
  private static final Set<WithheldReason> NOT_SERVED =
      Set.of(
          WithheldReason.NOT_LOAD_BALANCER,
          WithheldReason.OTHER_CLASS,
          WithheldReason.NO_IP_ALLOCATED,
          WithheldReason.INVALID_IP,
          WithheldReason.IP_NOT_ALLOWED);

  Scope(
      SortedMap<String, List<ServiceIp>> nodes,
      Set<ObjectName> services,
      Set<ObjectName> optedOut) {
    this(nodes, services, optedOut, /* backends= */ false);
  }

  /** Also covers the Services that an ingress controller or a gateway may lead to. */
  public Scope withBackends() {
    return new Scope(nodes, services, optedOut, /* backends= */ true);
  }

  /** Covers the Services that opt in. The snapshot must have kept {@link #ANNOTATION}. */
  public static Scope of(Snapshot snapshot) {
    return new Scope(NodeAddresses.nodesOf(snapshot), names(snapshot, Scope::optsIn), Set.of());
  }

  /**
   * Also covers the Services that the plan serves, unless they opt out. Any value but {@code true}
   * opts out, so that a Service annotated with {@code "no"} gets no mark.
   */
  public static Scope ofAll(Snapshot snapshot, Map<ObjectName, ServiceVerdict> verdicts) {
    Predicate<KubeService> annotated = service -> service.annotations().containsKey(ANNOTATION);
    return new Scope(
        NodeAddresses.nodesOf(snapshot),
        names(snapshot, it -> annotated.test(it) ? optsIn(it) : serves(verdicts.get(it.name()))),
        names(snapshot, it -> annotated.test(it) && !optsIn(it)));
  }

  private static boolean serves(@Nullable ServiceVerdict verdict) {
    return verdict instanceof ServiceVerdict.Withheld withheld
        ? !NOT_SERVED.contains(withheld.reason())
        : verdict != null;
  }

  private static Set<ObjectName> names(Snapshot snapshot, Predicate<KubeService> wanted) {
    return snapshot.services().values().stream()
        .filter(wanted)
        .map(KubeService::name)
        .collect(Collectors.toSet());
  }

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
    if (backends) {
      return new TreeSet<>(Set.of(EVERYWHERE));
    }
    return services.stream()
        .map(ObjectName::namespace)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
