package dev.starling.ipam.model;

import dev.starling.election.ServiceIp;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A Service of type LoadBalancer, of any class; or one of another type that has external IPs.
 *
 * @param version {@code metadata.resourceVersion}
 * @param created {@code metadata.creationTimestamp}; the order of the texts is that of the times
 * @param annotations those in {@link Annotations#READ}, and without their values some that are
 *     ignored
 * @param ips the IPs of {@code status.loadBalancer.ingress}, in order
 * @param foreignMark what shows that an allocator other than an {@link Origin} manages the Service;
 *     null if nothing does
 */
public record Service(
    ServiceKey key,
    String uid,
    long version,
    String created,
    SortedMap<String, String> labels,
    Map<String, String> annotations,
    Spec spec,
    List<ServiceIp> ips,
    @Nullable ForeignMark foreignMark,
    Leftovers leftovers) {

  /** The oldest first, in the order in which the speakers settle a conflict over an IP. */
  public static final Comparator<Service> BY_AGE =
      Comparator.comparing(Service::created)
          .thenComparing(Service::uid)
          .thenComparing(Service::key);

  /**
   * The fields of {@code spec} that count.
   *
   * @param loadBalancerClass empty for none
   * @param loadBalancerIp as the user wrote it; empty for none
   * @param families those of {@code clusterIPs}, in order
   * @param ports each as protocol, slash and number, such as {@code TCP/80}
   * @param localSelector the selector with {@code externalTrafficPolicy: Local}, otherwise empty
   * @param loadBalancer whether the type is LoadBalancer
   * @param externalIps {@code spec.externalIPs}, each once
   */
  public record Spec(
      String loadBalancerClass,
      String loadBalancerIp,
      List<AddressFamily> families,
      FamilyPolicy familyPolicy,
      Set<String> ports,
      Map<String, String> localSelector,
      boolean loadBalancer,
      List<ServiceIp> externalIps) {}

  /** {@code spec.ipFamilyPolicy}. */
  public enum FamilyPolicy {
    SINGLE_STACK,
    PREFER_DUAL_STACK,
    REQUIRE_DUAL_STACK
  }

  /** Returns whether the Service waits for an IP. */
  public boolean isPending() {
    return spec.loadBalancer && ips.isEmpty();
  }

  /** Returns whether the Service is deleted, and stays only for its finalizers. */
  public boolean isDeleted() {
    return !leftovers.finalizers().isEmpty();
  }

  /** Returns whether the Service requests IPs, well-formed or not. */
  public boolean requestsIps() {
    return !requestedIps().isEmpty()
        || !spec.loadBalancerIp.isEmpty()
        || (ips.isEmpty() && !initialRequest().isEmpty());
  }

  /** Returns the one of {@link Annotations#INITIAL_IPS} that no request overrides, or else "". */
  public String initialRequest() {
    if (!requestedIps().isEmpty() || !spec.loadBalancerIp.isEmpty()) {
      return "";
    }
    return Annotations.INITIAL_IPS.stream()
        .filter(name -> !annotations.getOrDefault(name, "").isBlank())
        .findFirst()
        .orElse("");
  }

  /** Returns the value of {@link Annotations#ASSIGNED}; empty for none. */
  public String recordedIps() {
    return annotations.getOrDefault(Annotations.ASSIGNED, "");
  }

  /** Returns the name of the requested pool; empty for none. */
  public String requestedPool() {
    return Annotations.value(annotations, Annotations.POOL);
  }

  /** Returns the annotation with the requested IPs; empty for none. */
  public String requestedIps() {
    return annotations.getOrDefault(Annotations.requestingIps(annotations), "");
  }

  /** Returns MetalLB's sharing key, or else Cilium's; empty for none. */
  public String sharingKey() {
    String key = Annotations.value(annotations, Annotations.SHARING_KEY);
    return key.isEmpty() ? Annotations.cilium(annotations, Annotations.CILIUM_KEY) : key;
  }

  /** Returns the value of {@link Annotations#ORIGIN}; empty for none. */
  public String recordedOrigin() {
    return annotations.getOrDefault(Annotations.ORIGIN, "");
  }

  /** Returns the pool that an allocator recorded with the IPs; empty for none. */
  public String recordedPool() {
    return Annotations.value(annotations, Annotations.FROM_POOL);
  }

  /** Returns whether the recorded pool is one of the settings, and not an IPAddressPool. */
  public boolean recordedInSettings() {
    return Annotations.SETTINGS.equals(annotations.get(Annotations.POOL_SOURCE));
  }
}
