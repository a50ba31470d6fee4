package dev.starling.kube.watch.readers;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ServicePods;
import dev.starling.kube.model.ServiceTraffic;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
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
  private static final int PORT_MAX = 65_535;
  private static final long FIELDS_BYTES = 40;
  private static final long TRAFFIC_BYTES = 48;
  private static final long PORT_BYTES = 28;

  private final Interner<ServiceTraffic> sharedTraffic = new Interner<>();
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
    ServiceTraffic.@Nullable Port kept() {
      boolean udp = "UDP".equals(protocol);
      boolean tcp = protocol == null || protocol.equals("TCP");
      return (udp || tcp) && port > 0 && port <= PORT_MAX
          ? new ServiceTraffic.Port(udp, port)
          : null;
    }
  }

  private record Status(LoadBalancer loadBalancer) {}

  private record LoadBalancer(List<Ingress> ingress) {}

  /** The IP is empty if the entry has only a host name. */
  private record Ingress(String ip) {}

  /** A reader that keeps the annotations whose name is wanted. */
  public ServiceReader(Predicate<String> annotationWanted) {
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
    ServiceTraffic traffic = sharedTraffic.one(trafficOf(spec));
    int healthCheckPort = Objects.requireNonNullElse(spec.healthCheckNodePort, 0);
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
            metadata.annotations(),
            ingress,
            traffic,
            healthCheckPort > 0 && healthCheckPort <= PORT_MAX ? healthCheckPort : 0,
            ServicePods.USUAL),
        metadata.bytes()
            + bytesOf(traffic)
            + Weight.of(ingress)
            + (spec.loadBalancerClass == null ? 0 : Weight.of(spec.loadBalancerClass)));
  }

  private static ServiceTraffic trafficOf(Spec spec) {
    return new ServiceTraffic(
        spec.ports.stream().map(Port::kept).filter(Objects::nonNull).toList(),
        /* clientAffinity= */ spec.sessionAffinity.equals("ClientIP"),
        spec.loadBalancerSourceRanges);
  }

  /** Only a small instance is free when shared, which bounds the heap that goes uncounted. */
  private long bytesOf(ServiceTraffic traffic) {
    if (traffic.equals(ServiceTraffic.NONE)) {
      return 0;
    }
    long own =
        TRAFFIC_BYTES + PORT_BYTES * traffic.ports().size() + Weight.of(traffic.sourceRanges());
    return FIELDS_BYTES + (own <= Weight.OBJECT && sharedTraffic.isShared(traffic) ? 0 : own);
  }
}
