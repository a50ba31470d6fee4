package dev.starling.speaker.kube.plan;

import dev.starling.speaker.core.placement.ClusterDemotion;
import dev.starling.speaker.kube.model.ObjectName;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node demoted for a Local Service after its first Pod there has become ready, until the
 * service proxy confirms its rules on the Service's {@code healthCheckNodePort}. Not thread-safe.
 */
@Internal
public final class ProxyWaits {
  /** For a proxy that serves no health check. kube-proxy applies changes once a second. */
  static final long UNANSWERED_NANOS = 2_000_000_000L;

  /** For a proxy that answers, and goes on saying that it has no endpoint. */
  static final long REFUSED_NANOS = 30_000_000_000L;

  /** The result of one request to a health check port. */
  @Internal
  public enum Answer {
    READY,
    NOT_READY,
    NONE
  }

  /**
   * A Local Service on this node.
   *
   * @param demotion by its Pods alone; null if one is ready
   * @param port 0 if it has none
   */
  record Pods(@Nullable ClusterDemotion demotion, int port) {}

  private record Wait(int port, long sinceNanos, boolean answered) {}

  private Map<ObjectName, ClusterDemotion> demotions = Map.of();
  private final Map<ObjectName, Wait> waits = new HashMap<>();
  private final Map<ObjectName, ClusterDemotion> waiting = new HashMap<>();

  /** Takes the announced Local Services of a plan. A new one has no owner to wait beside. */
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
            waits.put(name, new Wait(pods.port(), nowNanos, false));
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

  /** Returns the ports to ask; 0 stands for a Service without one. */
  public Set<Integer> ports() {
    return waits.values().stream().map(Wait::port).collect(Collectors.toSet());
  }

  /** Takes the result of a request, and returns whether a wait has ended. */
  public boolean answered(int port, Answer answer, long nowNanos) {
    if (answer == Answer.NOT_READY) {
      waits.replaceAll((_, it) -> it.port == port ? new Wait(port, it.sinceNanos, true) : it);
    }
    waits
        .values()
        .removeIf(
            it ->
                (it.port == port && answer == Answer.READY)
                    || nowNanos - it.sinceNanos
                        >= (it.answered ? REFUSED_NANOS : UNANSWERED_NANOS));
    return waiting.keySet().retainAll(waits.keySet());
  }
}
