package dev.starling.core.ownership.placement;

/**
 * What the health checks of a service say about this node, best first.
 *
 * <p>A failing check only demotes a node by default, so that some node still answers for the IP
 * when the checks fail everywhere. Exclusion is for a service that must rather have no owner than a
 * wrong one.
 */
public enum ServiceHealth {
  /** Every check passes, or the service has none. */
  HEALTHY,
  /** A check fails. The node ranks after all healthy nodes. */
  DEMOTED,
  /** A check with {@code onFailure: exclude} fails. The node must not own the service's IPs. */
  EXCLUDED;

  /** The weight of a check that has none, and the most that the failing checks add up to. */
  public static final int FULL_WEIGHT = 255;

  /** Returns the worse of the two. */
  public ServiceHealth worst(ServiceHealth other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
