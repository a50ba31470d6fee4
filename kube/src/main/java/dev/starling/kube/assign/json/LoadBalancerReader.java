package dev.starling.kube.assign.json;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.AddressFamily;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.ForeignMark;
import dev.starling.ipam.model.Leftovers;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.ipam.rules.IgnoredKeys;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.ReadFault;
import dev.starling.kube.client.json.Weight;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads Services for the allocator: the IPs that each has, what it asks for, and the ports that
 * decide whether it can share an IP. For one thread.
 *
 * <p>The allocator must know every IP in use, or it would give one away twice. So a Service of
 * another type is kept for its external IPs. A Service with too many labels, which other readers
 * omit, is kept too, with a {@link ForeignMark} that makes the allocator leave it alone.
 */
public final class LoadBalancerReader implements ObjectReader<Service> {
  private static final String PURELB = "purelb.io/allocated-by";

  /** The estimated size of a Service's spec and of the allocator's entries for it. */
  private static final int EXTRA_BYTES = 500;

  /** Without a limit, one Service could fill the memory and stop assigning for the cluster. */
  private static final int EXTERNAL_IPS_MAX = 256;

  private static final int EXTERNAL_IP_BYTES = 250;

  private final Binder<Resource> binder =
      MetadataReader.whole(
              key -> Annotations.READ.contains(key) || key.equals(PURELB), new Interner<>())
          .noting(IgnoredKeys::isUnknown, IgnoredKeys.KEYS_MAX)
          .binder(Resource.class);

  private record Resource(Metadata metadata, Spec spec, Status status) {}

  private record Spec(
      String type,
      String loadBalancerClass,
      String loadBalancerIP,
      String ipFamilyPolicy,
      String externalTrafficPolicy,
      String clusterIP,
      List<String> clusterIPs,
      List<String> externalIPs,
      List<Port> ports,
      SortedMap<String, String> selector) {

    /** Only Services with the policy {@code Local} need the same selector to share an IP. */
    SortedMap<String, String> localSelector() {
      return externalTrafficPolicy.equals("Local") ? selector : Collections.emptySortedMap();
    }

    List<String> portTexts() {
      return ports.stream().map(Port::text).toList();
    }

    List<AddressFamily> families() {
      return parse(clusterIPs.isEmpty() ? List.of(clusterIP) : clusterIPs).stream()
          .map(AddressFamily::of)
          .distinct()
          .toList();
    }

    Service.FamilyPolicy familyPolicy() {
      return switch (ipFamilyPolicy) {
        case "PreferDualStack" -> Service.FamilyPolicy.PREFER_DUAL_STACK;
        case "RequireDualStack" -> Service.FamilyPolicy.REQUIRE_DUAL_STACK;
        default -> Service.FamilyPolicy.SINGLE_STACK;
      };
    }
  }

  private record Port(@Nullable String protocol, int port) {
    String text() {
      return (protocol == null ? "TCP" : protocol) + "/" + port;
    }
  }

  private record Status(LoadBalancer loadBalancer, List<Condition> conditions) {
    List<String> ips() {
      return loadBalancer.ingress.stream().map(Ingress::ip).filter(ip -> !ip.isEmpty()).toList();
    }

    boolean hasHostName() {
      return loadBalancer.ingress.stream().anyMatch(it -> !it.hostname.isEmpty());
    }

    List<String> leftoverConditions() {
      return conditions.stream()
          .map(Condition::type)
          .filter(Leftovers.CONDITIONS::contains)
          .distinct()
          .toList();
    }
  }

  private record LoadBalancer(List<Ingress> ingress) {}

  private record Ingress(String ip, String hostname) {}

  private record Condition(String type) {}

  @Override
  public @Nullable ApiObject<Service> read(JsonParser json) throws IOException {
    Resource resource = binder.read(json);
    Metadata metadata = resource.metadata;
    if (metadata.name().name().isEmpty()) {
      return null;
    }
    var bare = new ApiObject<Service>(metadata.name(), metadata.version(), null);
    boolean loadBalancer = resource.spec.type.equals("LoadBalancer");
    List<ServiceIp> externalIps =
        parse(resource.spec.externalIPs).stream().distinct().limit(EXTERNAL_IPS_MAX).toList();
    if (!loadBalancer && externalIps.isEmpty()) {
      return bare;
    }
    // A write on condition of version 0 is unconditional.
    if (ApiObject.placeOf(metadata.version()) <= 0 || metadata.uid().isEmpty()) {
      return bare.without(ReadFault.UNREADABLE);
    }
    Service kept = loadBalancer ? service(resource, externalIps) : otherType(metadata, externalIps);
    long bytes =
        EXTRA_BYTES
            + (long) EXTERNAL_IP_BYTES * externalIps.size()
            + (loadBalancer ? bytes(resource) : 0);
    return new ApiObject<>(bare.name(), bare.version(), kept, bytes, null);
  }

  private static Service service(Resource resource, List<ServiceIp> externalIps) {
    Metadata metadata = resource.metadata;
    Spec spec = resource.spec;
    Map<String, String> annotations = new HashMap<>(metadata.annotations());
    annotations.remove(PURELB);
    metadata.notedAnnotations().forEach(name -> annotations.put(name, ""));
    List<ServiceIp> ips = parse(resource.status.ips());
    return new Service(
        new ServiceKey(metadata.name().namespace(), metadata.name().name()),
        metadata.uid(),
        ApiObject.placeOf(metadata.version()),
        metadata.created(),
        metadata.labels(),
        Map.copyOf(annotations),
        new Service.Spec(
            spec.loadBalancerClass,
            spec.loadBalancerIP,
            spec.families(),
            spec.familyPolicy(),
            Set.copyOf(spec.portTexts()),
            Map.copyOf(spec.localSelector()),
            /* loadBalancer= */ true,
            externalIps),
        ips,
        foreignMark(resource, ips),
        new Leftovers(resource.status.leftoverConditions(), metadata.awaitedFinalizers()));
  }

  private static Service otherType(Metadata metadata, List<ServiceIp> externalIps) {
    var spec =
        new Service.Spec(
            "",
            "",
            List.of(),
            Service.FamilyPolicy.SINGLE_STACK,
            Set.of(),
            Map.of(),
            /* loadBalancer= */ false,
            externalIps);
    return new Service(
        new ServiceKey(metadata.name().namespace(), metadata.name().name()),
        metadata.uid(),
        ApiObject.placeOf(metadata.version()),
        metadata.created(),
        Collections.emptySortedMap(),
        Map.of(),
        spec,
        List.of(),
        null,
        Leftovers.NONE);
  }

  private static List<ServiceIp> parse(List<String> texts) {
    return texts.stream().map(ServiceIp::parse).filter(Objects::nonNull).toList();
  }

  /** Returns why the allocator must leave the Service alone, or null. */
  private static @Nullable ForeignMark foreignMark(Resource resource, List<ServiceIp> ips) {
    if (resource.metadata.annotations().containsKey(PURELB)) {
      return ForeignMark.ofMetadata("the annotation " + PURELB);
    }
    if (resource.status.hasHostName()) {
      return ForeignMark.ofStatus("a host name in its status");
    }
    if (ips.size() < resource.status.ips().size()) {
      return ForeignMark.ofStatus("a malformed IP in its status");
    }
    // Leaving such a Service out would hide its IPs, and stop assigning for the whole cluster.
    return resource.metadata.hasTooManyLabels()
        ? ForeignMark.ofMetadata(
            "more than " + ApiObject.LABELS_MAX + " labels, which Starling does not read")
        : null;
  }

  private static long bytes(Resource resource) {
    Metadata metadata = resource.metadata;
    Spec spec = resource.spec;
    return metadata.bytes()
        + Weight.of(List.of(spec.loadBalancerClass, spec.loadBalancerIP))
        + Weight.of(spec.portTexts())
        + Weight.of(metadata.notedAnnotations())
        + Weight.of(metadata.awaitedFinalizers())
        + Weight.of(resource.status.ips())
        + Weight.of(spec.localSelector());
  }
}
