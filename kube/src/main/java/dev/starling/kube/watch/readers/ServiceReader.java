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
  private static final long LIST_BYTES = 44;
  private static final long PORT_BYTES = 4;

  private final Interner<List<ServiceTraffic.Port>> sharedPorts = new Interner<>();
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
    ServiceTraffic traffic = trafficOf(spec);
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

  private ServiceTraffic trafficOf(Spec spec) {
    List<ServiceTraffic.Port> ports =
        spec.ports.stream().map(Port::kept).filter(Objects::nonNull).toList();
    List<String> ranges = spec.loadBalancerSourceRanges;
    var traffic =
        new ServiceTraffic(
            sharedPorts.one(ServiceTraffic.compact(ports)),
            /* clientAffinity= */ spec.sessionAffinity.equals("ClientIP"),
            ranges.isEmpty() ? null : String.join(",", ranges));
    return traffic.equals(ServiceTraffic.NONE) ? ServiceTraffic.NONE : traffic;
  }

  /** Only a short list of ports is free when shared, which bounds the heap that goes uncounted. */
  private long bytesOf(ServiceTraffic traffic) {
    if (traffic.equals(ServiceTraffic.NONE)) {
      return 0;
    }
    long ports = LIST_BYTES + PORT_BYTES * traffic.ports().size();
    String ranges = traffic.sourceRanges();
    return FIELDS_BYTES
        + (ports <= Weight.OBJECT && sharedPorts.isShared(traffic.ports()) ? 0 : ports)
        + (ranges == null ? 0 : Weight.of(ranges));
  }
}
