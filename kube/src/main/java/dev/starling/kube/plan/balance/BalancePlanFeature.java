package dev.starling.kube.plan.balance;

import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceVerdict;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.ConnectionPlanner;
import dev.starling.kube.plan.FlowWaits;
import dev.starling.kube.plan.PlanFeature;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.balance.BalanceSettings;
import java.util.Map;
import java.util.Set;

/**
 * Brings {@code balance} into the plan: its two annotations, the {@link BalancePlanner} that adds
 * weights to an IP's rule for connections, and the {@link BalanceWaits} that withhold them. Without
 * it, {@code starling.dev/balance} would be dropped unread, and an IP's owner would get all flows.
 */
public final class BalancePlanFeature implements PlanFeature {
  @Override
  public Set<String> annotations() {
    return Set.of(BalancePlanner.BALANCE, BalancePlanner.HASH);
  }

  @Override
  public boolean needsServices(KubernetesSection kubernetes, Snapshot snapshot) {
    return BalancePlanner.isNeeded(snapshot, BalanceSettings.coversLocalServices(kubernetes));
  }

  @Override
  public ConnectionPlanner.Extension extendConnections(
      KubernetesSection kubernetes, Snapshot snapshot, Map<ObjectName, ServiceVerdict> verdicts) {
    return new BalancePlanner(BalanceSettings.coversLocalServices(kubernetes), snapshot, verdicts);
  }

  @Override
  public FlowWaits newWaits(String node) {
    return new BalanceWaits(node);
  }
}
