package dev.starling.kube.pipeline;

import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.ownership.placement.ClusterDemotion;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.CordonRule;
import dev.starling.kube.plan.bgp.BgpPlanner;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Ranks this node last for an IP while its kube-proxy is not ready for it, or while the IP should
 * leave a cordoned node. It also keeps the new flows of such an IP away. For the planner's thread.
 */
record NodeDemotions(ProxyChecks checks, EvictionWatch evictions) {
  /** The demotions by IP, and the rules for connections as they apply with them. */
  record Result(Map<ServiceIp, ClusterDemotion> demotions, Map<ServiceIp, ConnectionRule> rules) {}

  /** {@code cordonedLast} is that setting; null if it depends on each IP's connections. */
  Result plan(
      Snapshot known,
      BgpPlanner.Result resolved,
      Map<ServiceIp, ConnectionRule> rules,
      String node,
      @Nullable Boolean cordonedLast) {
    Predicate<ServiceIp> leaves;
    if (cordonedLast != null) {
      leaves = _ -> cordonedLast;
    } else {
      evictions.update(known.nodes());
      KubeNode own = known.nodes().get(node);
      leaves =
          own != null && own.unschedulable()
              ? CordonRule.leaving(resolved.admitted(), rules, evictions.isDrained())::contains
              : _ -> false;
    }
    return new Result(
        checks.demotions(known, resolved.planned(), leaves),
        checks.withholdFlows(known, rules, leaves));
  }
}
