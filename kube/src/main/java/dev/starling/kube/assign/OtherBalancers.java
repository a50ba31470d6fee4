package dev.starling.kube.assign;

import dev.starling.ipam.AllocatorInput;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.Origin;
import dev.starling.ipam.model.Service;
import dev.starling.kube.assign.json.KubeVipPodReader;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.ObjectName;
import java.io.IOException;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Finds out whether kube-vip and Cilium still serve Services, so that Starling adopts theirs only
 * after they have gone.
 *
 * <p>A Service has an IP from kube-vip, and an annotation or other <i>mark</i> that says so. While
 * kube-vip runs, two programs would overwrite each other's status if the allocator took that
 * Service. Once kube-vip is gone, the mark remains, and nobody would serve the Service if the
 * allocator went on leaving it alone. So this class looks for kube-vip's Pods and Cilium's pools,
 * and tells the allocator. A watch that fails counts as a sign of life.
 *
 * <p>The watches for each open with the first Service that has its mark, so that other clusters pay
 * nothing. {@code AssignerIT#kubeVipsServicesAreAdoptedAndReleasedOnceItIsGone} and {@code
 * AssignerIT#ciliumsServicesAreAdoptedOnceItHasNoPool} show it.
 */
final class OtherBalancers {
  private static final List<String> KUBE_VIP_SELECTORS =
      List.of(
          "app.kubernetes.io/name in (kube-vip,kube-vip-ds,kube-vip-cloud-provider)",
          "app=kube-vip");
  private static final String CILIUM_POOLS = "ciliumloadbalancerippools";
  private static final MetadataReader METADATA = MetadataReader.bare();

  private final List<String> classes;
  private final Function<KubeResource<ObjectName>, KindWatch<ObjectName>> open;
  private final Map<Origin, List<KindWatch<ObjectName>>> watches = new EnumMap<>(Origin.class);
  private @Nullable Map<Origin, String> sent;

  /** Whether a Service with kube-vip's mark has appeared that no speaker has adopted before. */
  private boolean awaitsAdoption;

  OtherBalancers(
      List<String> classes, Function<KubeResource<ObjectName>, KindWatch<ObjectName>> open) {
    this.classes = classes;
    this.open = open;
  }

  void saw(Service service) {
    for (Origin origin : Origin.values()) {
      if (origin.markOn(service) != null && classes.contains(service.spec().loadBalancerClass())) {
        watches.computeIfAbsent(origin, _ -> resources(origin).map(open).toList());
        awaitsAdoption |=
            origin == Origin.KUBE_VIP && !service.annotations().containsKey(Annotations.ORIGIN);
      }
    }
  }

  private static Stream<KubeResource<ObjectName>> resources(Origin origin) {
    var pods = new KubeVipPodReader();
    return switch (origin) {
      // kube-vip's static Pods have no labels.
      case KUBE_VIP ->
          Stream.concat(
              Stream.of(KubeResource.all("pods", "/api/v1/namespaces/kube-system/pods", pods)),
              KUBE_VIP_SELECTORS.stream()
                  .map(labels -> KubeResource.labelled("pods", "/api/v1/pods", labels, pods)));
      // Cilium's operator keeps running as the CNI, but assigns no IP without a pool.
      case CILIUM ->
          Stream.of("v2", "v2alpha1")
              .map(version -> "/apis/cilium.io/" + version + "/" + CILIUM_POOLS)
              .map(path -> KubeResource.optional(CILIUM_POOLS, path, OtherBalancers::name));
    };
  }

  private static @Nullable ApiObject<ObjectName> name(JsonParser json) throws IOException {
    Metadata metadata = METADATA.readObject(json);
    return metadata.with(metadata.name(), Weight.OBJECT);
  }

  /** Adds the input that is due, and returns whether every open watch has a result. */
  boolean collect(List<AllocatorInput> inputs) {
    Map<Origin, String> others = new EnumMap<>(Origin.class);
    watches.forEach(
        (origin, all) -> {
          // Only the objects matter, so the changes are discarded.
          all.forEach(KindWatch::takeNews);
          List<String> signs = all.stream().map(watch -> signOfLife(origin, watch)).toList();
          if (!signs.contains(Assigner.LOADING)) {
            others.put(origin, signs.stream().filter(it -> !it.isEmpty()).findFirst().orElse(""));
          }
        });
    if (!others.equals(sent)) {
      sent = others;
      inputs.add(new AllocatorInput.OthersChanged(others));
    }
    return others.size() == watches.size();
  }

  /** Returns evidence that the load balancer runs, or an empty string. A failing watch counts. */
  private String signOfLife(Origin origin, KindWatch<ObjectName> watch) {
    if (origin == Origin.KUBE_VIP && watch.isForbidden()) {
      // Only a migration needs the right. An earlier adoption shows that kube-vip has gone.
      return awaitsAdoption
          ? "the speaker may not read the Pods to see whether kube-vip runs; "
              + ApiRefusals.PODS_ADVICE
          : "";
    }
    return watch.objects().stream()
        .min(Comparator.naturalOrder())
        .map(
            name ->
                switch (origin) {
                  case KUBE_VIP -> "kube-vip runs as the Pod " + name;
                  case CILIUM -> "the CiliumLoadBalancerIPPool " + name.name() + " exists";
                })
        .orElseGet(watch::problem);
  }

  void close() {
    watches.values().forEach(all -> all.forEach(KindWatch::close));
  }
}
