package dev.starling.core.ownership.placement;

import org.jspecify.annotations.Nullable;

/**
 * The one reason why a node ranks after others: as an owner, for a share and for a route.
 *
 * <p>A node may have several flaws at once, such as a cordon and a failed service probe. This type
 * picks the one that decides, and has its released words. So the status of an IP and that of its
 * route give the operator the same cause.
 */
public enum Unfitness {
  PROBE_FAILED("PROBE_FAILED", "probeFailed"),
  PROBE_PENDING("PROBE_PENDING", "probePending"),
  UNHEALTHY("UNHEALTHY", "demoted"),
  PROXY_NOT_READY("PROXY_NOT_READY", "proxyNotReady"),
  PODS_TERMINATING("PODS_TERMINATING", "podsTerminating"),
  NETWORK_UNAVAILABLE("NETWORK_UNAVAILABLE", "nodeNetworkUnavailable"),
  CORDONED("CORDONED", "nodeCordoned");

  /** The code in the status of an IP. */
  public final String code;

  /** The code in the status of a route. */
  public final String routeCode;

  Unfitness(String code, String routeCode) {
    this.code = code;
    this.routeCode = routeCode;
  }

  /** Returns the reason that decides; null for a fit node. */
  static @Nullable Unfitness of(
      @Nullable Unfitness probed, @Nullable ClusterDemotion demotion, ServiceHealth health) {
    if (probed != null) {
      return probed;
    }
    return switch (demotion) {
      case null -> health == ServiceHealth.HEALTHY ? null : UNHEALTHY;
      case CORDONED -> CORDONED;
      case NETWORK_UNAVAILABLE -> NETWORK_UNAVAILABLE;
      case PODS_TERMINATING -> PODS_TERMINATING;
      case PROXY_NOT_READY -> PROXY_NOT_READY;
    };
  }
}
