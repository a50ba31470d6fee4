package dev.starling.ipam.rules;

import dev.starling.ipam.model.ForeignMark;
import dev.starling.ipam.model.Origin;
import dev.starling.ipam.model.Service;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which Services are this allocator's.
 *
 * @param classes the values of {@code loadBalancerClass}; an empty text stands for none
 * @param others for each load balancer, a clause that says why it may still run, or an empty text
 *     if it is gone. It has no entry until that is known
 * @param externalIps whether a Service also gets the addresses of its {@code spec.externalIPs}
 */
public record Responsibility(
    List<String> classes, Map<Origin, String> others, boolean externalIps) {

  /** Returns the responsibility in a cluster where no other load balancer runs. */
  public static Responsibility alone(List<String> classes) {
    return new Responsibility(classes, Map.of(Origin.KUBE_VIP, "", Origin.CILIUM, ""), false);
  }

  public Responsibility withOthers(Map<Origin, String> next) {
    return new Responsibility(classes, next, externalIps);
  }

  public Responsibility withExternalIps(boolean allowed) {
    return new Responsibility(classes, others, allowed);
  }

  boolean covers(Service service) {
    return coversClass(service) && isKnown(service) && foreignMark(service) == null;
  }

  boolean coversClass(Service service) {
    return service.spec().loadBalancer() && classes.contains(service.spec().loadBalancerClass());
  }

  boolean isKnown(Service service) {
    return Stream.of(Origin.values())
        .allMatch(origin -> others.containsKey(origin) || origin.markOn(service) == null);
  }

  /** Returns what shows that another allocator manages the Service, or null. */
  @Nullable ForeignMark foreignMark(Service service) {
    for (Origin origin : Origin.values()) {
      String running = others.getOrDefault(origin, "");
      String mark = running.isEmpty() ? null : origin.markOn(service);
      if (mark != null) {
        return ForeignMark.ofMetadata(mark + ", and " + running);
      }
    }
    return service.foreignMark();
  }
}
