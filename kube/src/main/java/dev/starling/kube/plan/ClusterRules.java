package dev.starling.kube.plan;

import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.election.ServiceIp;
import dev.starling.kube.assign.json.PoolSpec;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.model.AdvertisedPool;
import dev.starling.kube.model.NodeRules;
import dev.starling.kube.model.OwnPool;
import dev.starling.kube.model.Rules;
import dev.starling.kube.plan.bgp.BgpPlanner;
import dev.starling.kube.plan.bgp.RouteRules;
import dev.starling.settings.config.CommandValues;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.assign.PoolOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Turns the settings into the inputs of the planners and the allocator. */
public final class ClusterRules {
  private ClusterRules() {}

  /** The rules of the model, as the settings spell them. */
  public static Rules rules(KubernetesSection kubernetes) {
    KubernetesSection.NodeStates states = kubernetes.nodeStates();
    List<OwnPool> pools = new ArrayList<>();
    for (KubernetesSection.Pool pool : kubernetes.pools()) {
      pools.add(new OwnPool(pool.name(), pool.addresses(), pool.interfaces(), pool.unique()));
    }
    return new Rules(
        Rules.anyOf(kubernetes.loadBalancerClasses()),
        new NodeRules(
            states.ignoreExcludeLabel(),
            states.notReady(),
            states.outOfService(),
            states.cordoned(),
            kubernetes.drainAnnotation()),
        Rules.DEFAULTS.policyAnnotation(),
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

  /** Returns the pools of the settings as objects, which can outlast the settings. */
  public static List<AdvertisedPool> advertisedPools(KubernetesSection kubernetes) {
    return kubernetes.pools().stream().map(ClusterRules::advertised).toList();
  }

  private static AdvertisedPool advertised(KubernetesSection.Pool pool) {
    var own = new OwnPool(pool.name(), pool.addresses(), pool.interfaces(), pool.unique());
    AddressPool object = own.object(Rules.DEFAULTS.policyAnnotation());
    SortedMap<String, String> annotations = new TreeMap<>(object.annotations());
    if (!pool.gateways().isEmpty()) {
      annotations.put(
          Rules.GATEWAY_ANNOTATION,
          pool.gateways().stream().map(ServiceIp::text).collect(Collectors.joining(",")));
    }
    ClusterSettings.Pool routes = pool.routes();
    if (routes != null) {
      annotations.put(BgpPlanner.OWNER_ONLY_ANNOTATION, String.valueOf(routes.ownerOnly()));
    }
    return new AdvertisedPool(
        new AddressPool(pool.name(), object.labels(), annotations, pool.addresses()),
        /* inSettings= */ true,
        routes == null || routes.layer2() ? List.of(own.advertisement()) : List.of(),
        routes == null ? List.of() : List.of(RouteRules.objectOf(pool.name(), routes)));
  }

  public static GatewayPlanner gateways(KubernetesSection kubernetes) {
    return new GatewayPlanner(
        kubernetes.pools().stream()
            .collect(
                Collectors.toMap(KubernetesSection.Pool::name, KubernetesSection.Pool::gateways)),
        CommandValues::gateways);
  }

  public static Self self(SpeakerSettings config) {
    return new Self(
        config.node(), config.detection().observers(), new ServiceIp(config.bind()).isIpv6());
  }

  public static BgpPlanner.Setup bgp(SpeakerSettings config, KubernetesSection kubernetes) {
    return new BgpPlanner.Setup(
        self(config),
        config.bind(),
        kubernetes.namespace(),
        kubernetes.metallbNamespace(),
        rules(kubernetes),
        config.bgp(),
        config.clusterBgp(),
        config.bgpSection().peers().stream()
            .map(peer -> peer.candidate().neighbor().name())
            .collect(Collectors.toSet()));
  }
}
