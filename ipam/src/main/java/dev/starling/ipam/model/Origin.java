package dev.starling.ipam.model;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A load balancer whose Services Starling adopts, and whose annotations it honours. */
public enum Origin {
  KUBE_VIP("kube-vip"),
  CILIUM("cilium");

  private final String word;

  Origin(String word) {
    this.word = word;
  }

  /** Returns the value of {@link Annotations#ORIGIN} for a Service with these IPs. */
  public String record(List<ServiceIp> ips) {
    // The record names the IPs, so that it lapses when another load balancer changes them.
    return ips.stream().map(ip -> " " + ip.text()).collect(Collectors.joining("", word, ""));
  }

  /** Returns the load balancer that a Service was written for or served by, or null. */
  public static @Nullable Origin of(Service service) {
    return Stream.of(values()).filter(each -> each.shows(service)).findFirst().orElse(null);
  }

  private boolean shows(Service service) {
    Map<String, String> annotations = service.annotations();
    List<String> requests =
        switch (this) {
          case KUBE_VIP -> List.of(Annotations.KUBE_VIP_IPS);
          case CILIUM -> Annotations.CILIUM_READ;
        };
    return annotations.getOrDefault(Annotations.ORIGIN, "").startsWith(word)
        || requests.stream().anyMatch(annotations::containsKey)
        || markOn(service) != null;
  }

  /** Returns what this load balancer has written to a Service that it served, or null. */
  public @Nullable String markOn(Service service) {
    if (this == CILIUM) {
      List<String> conditions = service.leftovers().conditions();
      return conditions.isEmpty() ? null : "the condition " + conditions.getFirst();
    }
    if (Leftovers.hasLabel(service.labels())) {
      return "the label implementation=kube-vip";
    }
    // Without a request, kube-vip chooses no IP, and marks whatever another allocator has assigned.
    boolean chose =
        service.annotations().containsKey(Annotations.KUBE_VIP_IPS)
            || !service.spec().loadBalancerIp().isEmpty()
            || (service.recordedPool().isEmpty() && !service.ips().isEmpty());
    return chose && service.annotations().containsKey(Annotations.KUBE_VIP_HOST)
        ? "the annotation " + Annotations.KUBE_VIP_HOST
        : null;
  }
}
