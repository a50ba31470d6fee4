package dev.starling.kube.assign;

import dev.starling.kube.assign.json.ControllerPodReader;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.watch.readers.SliceReader;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds out whether MetalLB's controller runs, so that Starling assigns no IP meanwhile.
 *
 * <p>During a migration both are installed. The controller knows nothing of the Leases with which
 * Starling reserves IPs, so the two could give one IP to different Services, or keep overwriting
 * each other's choice. Starling therefore waits until the controller's Pod is gone ({@code
 * AssignerIT#nothingIsAssignedUntilTheControllerOfMetalLbHasGone}).
 *
 * <p>The speakers may read only the Pods of their own namespace, unless they get more rights.
 * Elsewhere the endpoints of its webhook reveal the controller ({@code
 * AssignerIT#theEndpointsOfItsWebhookRevealAControllerInAnotherNamespace}). Only a few trusted
 * namespaces count, or any tenant could stop the assignment with a Pod that has MetalLB's labels
 * ({@code AssignerIT#aTenantsPodWithTheLabelsOfMetalLbPausesNothing}).
 */
final class MetalLbControllers {
  private static final String SLICES = "/apis/discovery.k8s.io/v1/endpointslices";
  private static final String WEBHOOK =
      "kubernetes.io/service-name in (metallb-webhook-service,webhook-service)";

  /** Starts a watch. */
  interface Opener {
    <T> KindWatch<T> open(KubeResource<T> resource);
  }

  /**
   * What the watches show.
   *
   * @param problem why the allocator must wait, as a clause; empty if it need not
   * @param runs whether that is because a controller runs
   * @param news whether a controller has come or gone since the last call
   */
  record State(String problem, boolean runs, boolean news) {}

  private final AssignOptions options;
  private final Opener opener;
  private final ControllerPodReader reader;
  private final KindWatch<KubeEndpoints> webhooks;
  private final Map<String, List<KindWatch<ObjectName>>> podsByNamespace = new TreeMap<>();

  MetalLbControllers(AssignOptions options, Opener opener) {
    this.options = options;
    this.opener = opener;
    reader =
        new ControllerPodReader(
            options.loadBalancerClasses(), options.namespace(), options.metallbNamespace());
    webhooks =
        opener.open(KubeResource.labelled("endpointslices", SLICES, WEBHOOK, new SliceReader()));
  }

  /** Takes the watches' news, opens or closes the watches of Pods, and returns the result. */
  State follow() {
    var _ = webhooks.takeNews();
    boolean news = watchPodsOf(namespaces());
    String problem = webhooks.problem();
    boolean runs = false;
    for (var namespace : podsByNamespace.entrySet()) {
      for (KindWatch<ObjectName> watch : namespace.getValue()) {
        news |= watch.takeNews().any();
        boolean hidden = watch.isForbidden() && !namespace.getKey().equals(options.namespace());
        String found = hidden ? presumedIn(namespace.getKey()) : seenBy(watch);
        problem = Watches.firstOf(problem, hidden ? "" : watch.problem(), found);
        runs |= !found.isEmpty() && problem.equals(found);
      }
    }
    return new State(problem, runs, news);
  }

  private static String seenBy(KindWatch<ObjectName> watch) {
    return watch.objects().stream()
        .findFirst()
        .map(pod -> "MetalLB's controller runs as the Pod " + pod)
        .orElse("");
  }

  /** Only its Pod shows a controller's class, and most controllers have none. */
  private String presumedIn(String namespace) {
    return options.loadBalancerClasses().contains("")
        ? "MetalLB's controller runs in the namespace "
            + namespace
            + "; if it serves another class, "
            + ApiRefusals.PODS_ADVICE
        : "";
  }

  private Set<String> namespaces() {
    Set<String> namespaces = new TreeSet<>(Set.of(options.namespace()));
    for (KubeEndpoints slice : webhooks.objects()) {
      String namespace = slice.service().namespace();
      // Older releases of MetalLB have a name that other programs use too.
      boolean metallb = (namespace + slice.service().name()).contains("metallb");
      if (metallb && reader.trusts(namespace) && !slice.endpoints().isEmpty()) {
        namespaces.add(namespace);
      }
    }
    return namespaces;
  }

  /** Returns whether the namespaces have changed. */
  private boolean watchPodsOf(Set<String> namespaces) {
    if (podsByNamespace.keySet().equals(namespaces)) {
      return false;
    }
    podsByNamespace.forEach(
        (namespace, watches) -> {
          if (!namespaces.contains(namespace)) {
            watches.forEach(KindWatch::close);
          }
        });
    podsByNamespace.keySet().retainAll(namespaces);
    namespaces.forEach(namespace -> podsByNamespace.computeIfAbsent(namespace, this::watchPods));
    return true;
  }

  private List<KindWatch<ObjectName>> watchPods(String namespace) {
    String path = "/api/v1/namespaces/" + namespace + "/pods";
    return ControllerPodReader.SELECTORS.stream()
        .map(selector -> opener.open(KubeResource.labelled("pods", path, selector, reader)))
        .toList();
  }

  void close() {
    webhooks.close();
    podsByNamespace.values().stream().flatMap(List::stream).forEach(KindWatch::close);
  }
}
