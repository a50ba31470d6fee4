package dev.starling.core.ownership.placement;

/**
 * Why a Kubernetes node ranks after others for an IP, from the lightest reason to the heaviest.
 *
 * <p>A demoted node stays a candidate. Suppose that n1 is cordoned: its IPs move to n2 ahead of the
 * reboot. But if n2's last Pod is terminating, n1 is the better of the two, and keeps them. To
 * exclude such nodes would leave an IP unserved when all of them have some flaw.
 * ClusterDemotionSimTest shows that the least demoted node owns.
 */
public enum ClusterDemotion {
  /** The Node is cordoned, so a reboot may follow. */
  CORDONED(64),
  /** The Node has the condition NetworkUnavailable, although it may well forward. */
  NETWORK_UNAVAILABLE(96),
  /** The traffic policy is Local, and every Pod on the node is terminating. */
  PODS_TERMINATING(128),
  /** The traffic policy is Local, and the node's service proxy forwards to no ready Pod yet. */
  PROXY_NOT_READY(192);

  /** Part of the wire format: the members of all releases must rank alike. */
  private final int severity;

  ClusterDemotion(int severity) {

    this.severity = severity;
  }

  /** Returns the heavier of the two. */
  public ClusterDemotion worst(ClusterDemotion other) {
    return severity >= other.severity ? this : other;
  }

  /** Returns what orders the demoted nodes. A higher number is worse. */
  int severity() {
    return severity;
  }
}
