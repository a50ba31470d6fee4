package dev.starling.kube.plan;

import dev.starling.core.ownership.placement.ClusterDemotion;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.ObjectName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node ranked last for a {@code Local} Service after its first Pod there has become
 * ready, until the service proxy confirms its rules. Not thread-safe.
 *
 * <p>Suppose that a Pod becomes ready on n1, which the election prefers. The speaker and kube-proxy
 * learn of it from separate watches, and kube-proxy may take a second longer. If n1 took the IP at
 * once, it would drop the clients' packets for that time. So the caller asks the Service's {@code
 * healthCheckNodePort}, and the wait ends at a positive answer. It also ends by time, because not
 * every proxy serves that port. {@code DemotionPlannerTest.aNewPodCountsOnceTheProxyForwardsToIt}
 * shows the wait.
 */
public final class ProxyWaits {
  /** The wait if the proxy serves no health check. kube-proxy syncs once a second. */
  public static final long UNANSWERED_NANOS = 2_000_000_000L;

  /** The wait if the proxy keeps reporting that it has no local endpoint. */
  static final long REFUSED_NANOS = 30_000_000_000L;

  /**
   * The shortest wait of a dual-stack Service. kube-proxy applies each family at its own time, and
   * in mode iptables one family may answer for both.
   */
  static final long DUAL_STACK_NANOS = 1_500_000_000L;

  /** The result of one request to a health check port. */
  public enum Answer {
    READY,
    NOT_READY,
    NONE;

    /** Combines the answers at two addresses. A proxy may listen on only one of them. */
    public Answer and(Answer other) {
      return this == NONE || other == NOT_READY ? other : this;
    }
  }

  /**
   * A Local Service on this node.
   *
   * @param demotion by its Pods alone; null if one is ready
   * @param port 0 if it has none
   * @param addresses the node's address in each family of the Service, where it has one
   */
  record Pods(
      @Nullable ClusterDemotion demotion, int port, List<ServiceIp> addresses, boolean dualStack) {}

  private record Wait(Pods pods, long sinceNanos, boolean answered) {
    boolean isOver(boolean ready, long nowNanos) {
      long limit = answered ? REFUSED_NANOS : UNANSWERED_NANOS;
      long shortest = pods.dualStack ? DUAL_STACK_NANOS : 0;
      return nowNanos - sinceNanos >= (ready ? shortest : limit);
    }
  }

  private Map<ObjectName, ClusterDemotion> demotions = Map.of();
  private final Map<ObjectName, Wait> waits = new HashMap<>();
  private final Map<ObjectName, ClusterDemotion> waiting = new HashMap<>();

  /** Records the announced Local Services. A new one does not wait, because it has no owner yet. */
  void update(Map<ObjectName, Pods> services, long nowNanos) {
    Map<ObjectName, ClusterDemotion> next = new HashMap<>();
    waiting.keySet().retainAll(services.keySet());
    services.forEach(
        (name, pods) -> {
          ClusterDemotion before = demotions.get(name);
          if (pods.demotion() != null) {
            next.put(name, pods.demotion());
            waiting.remove(name);
          } else if (before != null) {
            waiting.put(name, before);
            waits.put(name, new Wait(pods, nowNanos, /* answered= */ false));
          }
        });
    waits.keySet().retainAll(waiting.keySet());
    demotions = next;
  }

  /** Returns this node's demotion for a Service, or null. */
  @Nullable ClusterDemotion of(ObjectName service) {
    return waiting.getOrDefault(service, demotions.get(service));
  }

  /** Whether the node has a ready Pod of the Service, and waits for the proxy. */
  boolean isWaiting(ObjectName service) {
    return waiting.containsKey(service);
  }

  /** Returns the names of all Services that {@link #isWaiting} is true for. */
  public Set<String> waitingServices() {
    return waiting.keySet().stream().map(ObjectName::toString).collect(Collectors.toSet());
  }

  /** Returns the ports to ask; 0 stands for a Service without one. */
  public Set<Integer> ports() {
    return waits.values().stream().map(it -> it.pods.port).collect(Collectors.toSet());
  }

  /** Returns the addresses at which to ask a port; empty if the Node lists none that fits. */
  public List<ServiceIp> addresses(int port) {
    return waits.values().stream()
        .filter(it -> it.pods.port == port)
        .flatMap(it -> it.pods.addresses.stream())
        .distinct()
        .toList();
  }

  /** Takes the result of a request, and returns whether a wait has ended. */
  public boolean answered(int port, Answer answer, long nowNanos) {
    if (answer == Answer.NOT_READY) {
      waits.replaceAll(
          (_, it) ->
              it.pods.port == port ? new Wait(it.pods, it.sinceNanos, /* answered= */ true) : it);
    }
    waits
        .values()
        .removeIf(it -> it.isOver(it.pods.port == port && answer == Answer.READY, nowNanos));
    return waiting.keySet().retainAll(waits.keySet());
  }
}
