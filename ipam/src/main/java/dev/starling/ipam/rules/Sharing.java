package dev.starling.ipam.rules;

import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.Service;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** The conditions on which two Services may have one IP. */
public final class Sharing {
  /** A claim lists every holder, and a Service that joins reads them all. */
  public static final int HOLDERS_MAX = 256;

  private Sharing() {}

  /** Returns why {@code service} cannot share with {@code other}, or null if it can. */
  public static @Nullable String conflict(Service service, Service other) {
    if (!sameAllocator(service, other)) {
      return "another allocator manages it";
    }
    if (service.sharingKey().isEmpty() || !service.sharingKey().equals(other.sharingKey())) {
      return "sharing needs the same annotation " + Annotations.PREFIX + Annotations.SHARING_KEY;
    }
    if (!service.spec().localSelector().equals(other.spec().localSelector())) {
      return "sharing needs externalTrafficPolicy Cluster on both, or Local with equal selectors";
    }
    return service.spec().ports().stream()
        .filter(other.spec().ports()::contains)
        .min(Comparator.naturalOrder())
        .map(port -> "both use port " + port)
        .orElse(null);
  }

  static boolean sameAllocator(Service service, Service other) {
    return other.foreignMark().isEmpty()
        && other.spec().loadBalancerClass().equals(service.spec().loadBalancerClass());
  }

  /** Returns whether an edit can have made the Service incompatible with those on its IPs. */
  static boolean mayCollide(Service before, Service after) {
    return !before.ips().containsAll(after.ips())
        || !before.sharingKey().equals(after.sharingKey())
        || !before.spec().localSelector().equals(after.spec().localSelector())
        || !before.spec().ports().containsAll(after.spec().ports());
  }
}
