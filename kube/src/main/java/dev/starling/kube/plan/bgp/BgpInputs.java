package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.model.AdvertisedPool;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.OwnPool;
import dev.starling.kube.plan.ClusterRules;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Turns the speaker's settings into those inputs of acceptance and planning that involve BGP.
 *
 * <p>A pool of the settings is converted to the objects that would describe it in MetalLB.
 * Acceptance can then store it like an IPAddressPool, and its IPs in use stay announced in the same
 * way after it is removed from the settings. {@code
 * IpsInUseTest.aRoutedPoolOfTheSettingsKeepsItsRouteAndStaysOffLayer2} shows that.
 */
public final class BgpInputs {
  private BgpInputs() {}

  /**
   * Returns the pools of the settings as objects, which can outlast the settings.
   *
   * @param ofFeatures gives the annotations that the optional features add to a pool
   */
  public static List<AdvertisedPool> advertisedPools(
      KubernetesSection kubernetes,
      Function<KubernetesSection.Pool, Map<String, String>> ofFeatures) {
    return kubernetes.pools().stream().map(it -> advertised(it, ofFeatures.apply(it))).toList();
  }

  private static AdvertisedPool advertised(
      KubernetesSection.Pool pool, Map<String, String> ofFeatures) {
    var own = new OwnPool(pool.name(), pool.addresses(), pool.interfaces(), pool.unique());
    AddressPool object = own.object(ModelRules.DEFAULTS.policyAnnotation());
    SortedMap<String, String> annotations = new TreeMap<>(object.annotations());
    annotations.putAll(ofFeatures);
    ClusterSettings.Pool routes = pool.routes();
    if (routes != null) {
      annotations.put(BgpPlanner.OWNER_ONLY_ANNOTATION, String.valueOf(routes.ownerOnly()));
    }
    return new AdvertisedPool(
        new AddressPool(pool.name(), object.labels(), annotations, pool.addresses()),
        /* inSettings= */ true,
        routes == null || routes.layer2() ? List.of(own.advertisement()) : List.of(),
        routes == null ? List.of() : List.of(PoolRouteRules.objectOf(pool.name(), routes)));
  }

  public static BgpPlanner.Setup setup(SpeakerSettings config, KubernetesSection kubernetes) {
    return new BgpPlanner.Setup(
        ClusterRules.self(config),
        config.bind(),
        kubernetes.namespace(),
        kubernetes.metallbNamespace(),
        ClusterRules.rules(kubernetes),
        config.bgp(),
        config.clusterBgp(),
        config.bgpSection().peers().stream()
            .map(peer -> peer.candidate().neighbor().name())
            .collect(Collectors.toSet()));
  }
}
