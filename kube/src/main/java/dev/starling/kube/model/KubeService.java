package dev.starling.kube.model;

import dev.starling.ipam.syntax.Copies;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The used fields of a Service, with the API's spelling.
 *
 * @param uid {@code metadata.uid}; may be empty
 * @param created {@code metadata.creationTimestamp}, which sorts by time as a string; may be empty
 * @param externalTrafficPolicy any value but {@code Local} counts as {@code Cluster}
 * @param labels all labels, because an advertisement may select by any
 * @param annotations at least those that {@link ModelRules} names
 * @param ingress {@code status.loadBalancer.ingress[*].ip}; an empty string for a missing IP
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
    List<String> ingress) {
  private static final String LOAD_BALANCER = "LoadBalancer";
  private static final String LOCAL = "Local";

  /**
   * The key of {@code spec.healthCheckNodePort} among the annotations, where cache files store it.
   * No object of the API can have a key with a space.
   */
  public static final String HEALTH_CHECK_PORT = "health check port";

  private static final String ON_HOSTS = "endpoints on hosts";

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

  /** Returns the port on which the service proxy reports a node's Pods; 0 without one. */
  public int healthCheckPort() {
    String text = annotations.getOrDefault(HEALTH_CHECK_PORT, "");
    int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
    return port <= 65_535 ? port : 0;
  }

  /** Whether the endpoints have the addresses of nodes, or are outside the cluster. */
  public boolean hasEndpointsOnHosts() {
    return annotations.containsKey(ON_HOSTS);
  }

  public KubeService withEndpointsOnHosts() {
    return withAnnotation(ON_HOSTS, "true");
  }

  KubeService withAnnotation(String key, String value) {
    SortedMap<String, String> all = new TreeMap<>(annotations);
    all.put(key, value);
    return new KubeService(
        name, uid, created, type, loadBalancerClass, externalTrafficPolicy, labels, all, ingress);
  }

  public boolean isLoadBalancer() {
    return type.equals(LOAD_BALANCER);
  }

  public boolean isLocal() {
    return LOCAL.equals(externalTrafficPolicy);
  }
}
