package dev.starling.kube.plan.gateway;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.Admitted;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.PlanAddition;
import dev.starling.kube.plan.PlanFeature;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.gateway.GatewaySettings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Brings {@code gateway} into the plan: its annotation, and the routers that the {@link
 * GatewayPlanner} finds. Without it, {@code starling.dev/gateway} and a pool's {@code gateway}
 * would have no effect, and replies from an IP of a second network would follow the node's default
 * route.
 */
public final class GatewayPlanFeature implements PlanFeature {
  @Override
  public Set<String> annotations() {
    return Set.of(GatewayPlanner.GATEWAY);
  }

  @Override
  public Map<String, String> annotationsOf(KubernetesSection.Pool pool) {
    List<ServiceIp> routers = GatewaySettings.of(pool);
    return routers.isEmpty()
        ? Map.of()
        : Map.of(
            GatewayPlanner.GATEWAY,
            routers.stream().map(ServiceIp::text).collect(Collectors.joining(",")));
  }

  @Override
  public boolean needsServices(KubernetesSection kubernetes, Snapshot snapshot) {
    return new GatewayPlanner(kubernetes).isNeeded(snapshot);
  }

  @Override
  public PlanAddition plan(SpeakerSettings config, Snapshot snapshot, List<Admitted> services) {
    return new GatewayPlanner(Objects.requireNonNull(config.kubernetes())).plan(snapshot, services);
  }
}
