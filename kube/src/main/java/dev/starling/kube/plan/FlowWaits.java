package dev.starling.kube.plan;

import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.election.ServiceIp;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Keeps new flows away from nodes that are not ready for them, on an IP that several nodes serve at
 * once. A demotion cannot do that, because it only affects which node owns the IP. {@code
 * ProxyChecks} applies the waits to each plan, and plans again when one ends.
 */
public interface FlowWaits {
  /**
   * Returns the rules as they apply at this moment.
   *
   * @param cordoned tests whether a cordon of this node applies to an IP
   * @param waits already updated for the same plan
   */
  Map<ServiceIp, ConnectionRule> apply(
      Map<ServiceIp, ConnectionRule> rules,
      Predicate<ServiceIp> cordoned,
      ProxyWaits waits,
      long nowNanos);

  /** Returns the time from the last {@link #apply} to the end of the next wait; 0 without one. */
  long remainingNanos();
}
