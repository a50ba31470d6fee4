package dev.starling.kube.watch.readers;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.BalanceFacts;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ModelRules;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads Services for announcing: their IPs, and the fields that decide which nodes may announce
 * them. Without it, a speaker would know no IP of the cluster.
 *
 * <p>The watch delivers every Service, and most are not of type {@code LoadBalancer}. Of those,
 * only the name and the version are returned. They then take no room in the cache, and a Service
 * that changes its type leaves it. {@code ServiceReaderTest} shows what is kept. For one thread.
 */
public final class ServiceReader implements ObjectReader<KubeService> {
  private static final int PORT_DIGITS = 5;
  private static final int PORT_MAX = 65_535;

  private final Predicate<String> annotationWanted;
  private final Interner<String> shared = new Interner<>();
  private final Binder<Service> binder;

  private record Service(Metadata metadata, Spec spec, Status status) {}

  private record Spec(
      String type,
      @Nullable String loadBalancerClass,
      @Nullable String externalTrafficPolicy,
      List<Port> ports,
      List<String> loadBalancerSourceRanges,
      String sessionAffinity,
      @Nullable Integer healthCheckNodePort) {}

  /** A port without a protocol is one of TCP. */
  private record Port(@Nullable String protocol, int port) {
    /** Returns null unless the port is one of TCP or UDP. */
    BalanceFacts.@Nullable Port kept() {
      boolean udp = "UDP".equals(protocol);
      boolean tcp = protocol == null || protocol.equals("TCP");
      return (udp || tcp) && port > 0 && port <= PORT_MAX ? new BalanceFacts.Port(udp, port) : null;
    }
  }

  private record Status(LoadBalancer loadBalancer) {}

  private record LoadBalancer(List<Ingress> ingress) {}

  /** The IP is empty if the entry has only a host name. */
  private record Ingress(String ip) {}

  /** A reader that keeps the annotations whose name is wanted. */
  public ServiceReader(Predicate<String> annotationWanted) {
    this.annotationWanted = annotationWanted;
    binder = MetadataReader.whole(annotationWanted, shared).binder(Service.class);
  }

  @Override
  public @Nullable ApiObject<KubeService> read(JsonParser json) throws IOException {
    Service service = binder.read(json);
    Metadata metadata = service.metadata;
    Spec spec = service.spec;
    if (!spec.type.equals("LoadBalancer")) {
      return metadata.with(null);
    }
    SortedMap<String, String> facts = balanceFacts(spec);
    SortedMap<String, String> annotations = new TreeMap<>(metadata.annotations());
    annotations.putAll(facts);
    Integer healthCheckPort = spec.healthCheckNodePort;
    if (healthCheckPort != null && healthCheckPort.toString().length() <= PORT_DIGITS) {
      annotations.put(KubeService.HEALTH_CHECK_PORT, healthCheckPort.toString());
    }
    List<String> ingress = service.status.loadBalancer.ingress.stream().map(Ingress::ip).toList();
    return metadata.with(
        new KubeService(
            metadata.name(),
            metadata.uid(),
            metadata.created(),
            spec.type,
            spec.loadBalancerClass,
            spec.externalTrafficPolicy,
            metadata.labels(),
            annotations,
            ingress),
        metadata.bytes()
            + Weight.ofShared(facts, shared)
            + Weight.of(ingress)
            + (spec.loadBalancerClass == null ? 0 : Weight.of(spec.loadBalancerClass)));
  }

  /** Returns the facts for {@code balance} and the service probes, if the caller plans either. */
  private SortedMap<String, String> balanceFacts(Spec spec) {
    SortedMap<String, String> facts = new TreeMap<>();
    if (!annotationWanted.test(ModelRules.SOURCE_RANGES_ANNOTATION)) {
      return facts;
    }
    List<BalanceFacts.Port> ports =
        spec.ports.stream().map(Port::kept).filter(Objects::nonNull).toList();
    if (!ports.isEmpty()) {
      facts.put(shared.one(BalanceFacts.PORTS), shared.one(BalanceFacts.portsText(ports)));
    }
    if (spec.sessionAffinity.equals("ClientIP")) {
      facts.put(shared.one(BalanceFacts.AFFINITY), shared.one("ClientIP"));
    }
    if (!spec.loadBalancerSourceRanges.isEmpty()) {
      facts.put(
          shared.one(BalanceFacts.SOURCE_RANGES), String.join(",", spec.loadBalancerSourceRanges));
    }
    return facts;
  }
}
