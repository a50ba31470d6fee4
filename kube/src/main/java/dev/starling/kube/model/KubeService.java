package dev.starling.kube.model;

import dev.starling.ipam.syntax.Copies;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What is kept of a Service, with the API's spelling. {@code ServiceReader} fills it without
 * validating anything, so that the {@link Resolver} can say why a Service is not announced.
 *
 * @param uid {@code metadata.uid}; may be empty
 * @param created {@code metadata.creationTimestamp}, which sorts by time as a string; may be empty
 * @param externalTrafficPolicy any value but {@code Local} counts as {@code Cluster}
 * @param labels all labels, because an advertisement may select by any
 * @param annotations at least those that {@link ModelRules} names
 * @param ingress {@code status.loadBalancer.ingress[*].ip}; an empty string for a missing IP
 * @param healthCheckPort the port on which the service proxy reports a node's Pods; 0 without one
 */
public record KubeService(
    ObjectName name,
    String uid,
    String created,
    String type,
    @Nullable String loadBalancerClass,
    @Nullable String externalTrafficPolicy,
    SortedMap<String, String> labels,
    SortedMap<String, String> annotations,
    List<String> ingress,
    ServiceTraffic traffic,
    int healthCheckPort,
    ServicePods pods) {
  private static final String LOAD_BALANCER = "LoadBalancer";
  private static final String LOCAL = "Local";

  /** Oldest first, then by UID. The older Service wins a conflict. */
  public static final Comparator<KubeService> BY_AGE =
      Comparator.comparing(KubeService::created)
          .thenComparing(KubeService::uid)
          .thenComparing(KubeService::name);

  public KubeService {
    labels = Copies.map(labels);
    annotations = Copies.map(annotations);
    ingress = List.copyOf(ingress);
  }

  public KubeService withPods(ServicePods next) {
    return new KubeService(
        name,
        uid,
        created,
        type,
        loadBalancerClass,
        externalTrafficPolicy,
        labels,
        annotations,
        ingress,
        traffic,
        healthCheckPort,
        next);
  }

  public boolean isLoadBalancer() {
    return type.equals(LOAD_BALANCER);
  }

  public boolean isLocal() {
    return LOCAL.equals(externalTrafficPolicy);
  }
}
