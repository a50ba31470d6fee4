package dev.starling.core.ownership.placement;

import java.util.Set;

/**
 * The services for which this node waits out a delay of {@code failbackDamping}. The package {@code
 * damping} counts the failures, and passes its verdict to the placement in this record.
 *
 * <p>For these services the node ranks as if its failback time were still running. So a node that
 * keeps failing does not take its IPs back after each recovery, but it still takes over from a dead
 * owner, and holds the IPs that it serves.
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
