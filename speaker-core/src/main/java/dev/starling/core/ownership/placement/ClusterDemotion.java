package dev.starling.core.ownership.placement;

import org.jspecify.annotations.Nullable;

/**
 * Why a Kubernetes node ranks after others for an IP, from the lightest reason to the heaviest. It
 * travels as the weight of a failing check.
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

  /** Part of the wire format. */
  private final int weight;

  ClusterDemotion(int weight) {

    this.weight = weight;
  }

  /** Returns the heavier of the two. */
  public ClusterDemotion worst(ClusterDemotion other) {
    return weight >= other.weight ? this : other;
  }

  /** The incumbent weighs less, so that it keeps its IPs from nodes that are equally demoted. */
  int weight(boolean incumbent) {
    return incumbent ? weight - 1 : weight;
  }

  static @Nullable ClusterDemotion ofWeight(int weight) {
    for (ClusterDemotion each : values()) {
      if (each.weight(true) == weight || each.weight(false) == weight) {
        return each;
      }
    }
    return null;
  }
}
