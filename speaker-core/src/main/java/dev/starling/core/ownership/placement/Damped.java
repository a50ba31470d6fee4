package dev.starling.core.ownership.placement;

import java.util.Set;

/**
 * The services for which this node waits out a delay of {@code failbackDamping}. It ranks as within
 * its failback time for those, and holds the IPs that it serves.
 *
 * @param all whether the delay applies to every service
 * @param failures the sum of their counts, so that a further failure is a change
 */
public record Damped(boolean all, Set<String> services, int failures) {
  static final Damped NONE = new Damped(false, Set.of(), 0);

  /** Copies the set. */
  public Damped {
    services = Set.copyOf(services);
  }

  boolean covers(String service) {
    return all || services.contains(service);
  }
}
