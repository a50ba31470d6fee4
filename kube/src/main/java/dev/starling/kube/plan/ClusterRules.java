package dev.starling.kube.plan;

import dev.starling.election.ServiceIp;
import dev.starling.kube.assign.json.PoolSpec;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.NodeRules;
import dev.starling.kube.model.OwnPool;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.assign.PoolOptions;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns the speaker's settings into the inputs of the resolver, the planners and the allocator.
 * Those take small records of their own, and do not know the settings file. All their callers
 * convert here, so that the allocator does not assign an IP from a pool that the resolver reads
 * differently.
 */
public final class ClusterRules {
  private ClusterRules() {}

  /** The rules of the model, as the settings spell them. */
  public static ModelRules rules(KubernetesSection kubernetes) {
    KubernetesSection.NodeStates states = kubernetes.nodeStates();
    List<OwnPool> pools = new ArrayList<>();
    for (KubernetesSection.Pool pool : kubernetes.pools()) {
      pools.add(new OwnPool(pool.name(), pool.addresses(), pool.interfaces(), pool.unique()));
    }
    return new ModelRules(
        ModelRules.anyOf(kubernetes.loadBalancerClasses()),
        new NodeRules(
            states.ignoreExcludeLabel(),
            states.notReady(),
            states.outOfService(),
            states.cordoned(),
            kubernetes.drainAnnotation()),
        ModelRules.DEFAULTS.policyAnnotation(),
        pools);
  }

  public static List<PoolSpec> pools(SpeakerSettings config) {
    List<PoolSpec> specs = new ArrayList<>();
    for (KubernetesSection.Pool pool : config.pools()) {
      PoolOptions options = pool.options();
      PoolOptions.ServiceAllocation scope = options.serviceAllocation();
      specs.add(
          new PoolSpec(
              pool.name(),
              "",
              pool.addresses(),
              options.autoAssign(),
              options.avoidBuggyIps(),
              scope == null
                  ? null
                  : new PoolSpec.Allocation(
                      scope.priority(),
                      scope.namespaces().stream().sorted().toList(),
                      scope.namespaceSelectors(),
                      scope.serviceSelectors()),
              ""));
    }
    return specs;
  }

  public static Self self(SpeakerSettings config) {
    return new Self(
        config.node(), config.detection().observers(), new ServiceIp(config.bind()).isIpv6());
  }
}
