package dev.starling.core.connections.balance.buckets;

import dev.starling.core.step.FeatureValues;
import dev.starling.election.ServiceIp;
import java.util.Map;

/**
 * The feature's entry in the core's diagnosis, from which the daemon fills the status and the
 * metrics. Immutable.
 *
 * @param statuses the shares of each balanced IP
 */
public record BalancedIps(Map<ServiceIp, BalanceStatus> statuses) {
  private static final BalancedIps NONE = new BalancedIps(Map.of());

  /** Returns the shares among a diagnosis's {@code features}; none if no IP is balanced. */
  public static Map<ServiceIp, BalanceStatus> in(FeatureValues features) {
    return features.getOrDefault(BalancedIps.class, NONE).statuses;
  }
}
