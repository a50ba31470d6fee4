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
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.ReadFault;
import dev.starling.kube.client.json.Weight;
import java.io.IOException;
import java.util.ArrayList;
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
 * Reads Services for the allocator. It keeps those of type LoadBalancer, and of the others only
 * their external IPs. For one thread.
 */
public final class LoadBalancerReader implements ObjectReader<Service> {
  private static final String PURELB = "purelb.io/allocated-by";

  /** The estimated size of a Service's spec and of the allocator's entries for it. */
  private static final int EXTRA_BYTES = 500;

  /** Without a limit, one Service could fill the memory and stop assigning for the cluster. */
  private static final int EXTERNAL_IPS_MAX = 256;

  private static final int EXTERNAL_IP_BYTES = 250;

  private final Interner<String> shared = new Interner<>();

  @Override
  public @Nullable ApiObject<Service> read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    draft.metadata.read(json, draft::spec, draft::status);
    Metadata metadata = draft.metadata;
    if (metadata.name().name().isEmpty()) {
      return null;
    }
    var bare = new ApiObject<Service>(metadata.name(), metadata.version(), null);
    boolean loadBalancer = draft.type.equals("LoadBalancer");
    if (!loadBalancer && draft.externalIps.isEmpty()) {
      return bare;
    }
    // A write on condition of version 0 is unconditional.
    if (ApiObject.placeOf(metadata.version()) <= 0 || metadata.uid().isEmpty()) {
      return bare.without(ReadFault.UNREADABLE);
    }
    return loadBalancer
        ? new ApiObject<>(bare.name(), bare.version(), draft.service(), draft.bytes(), null)
        : new ApiObject<>(bare.name(), bare.version(), draft.otherType(), draft.leastBytes(), null);
  }

  private final class Draft {
    private final Metadata metadata = Metadata.whole(this::wantsValue, shared);
    private final List<String> unknown = new ArrayList<>();
    private String type = "";
    private String loadBalancerClass = "";
    private String loadBalancerIp = "";
    private String familyPolicy = "";
    private boolean local;
    private String clusterIp = "";
    private List<String> clusterIps = List.of();
    private List<ServiceIp> externalIps = List.of();
    private List<String> ports = List.of();
    private SortedMap<String, String> selector = Collections.emptySortedMap();
    private List<SortedMap<String, String>> ingress = List.of();
    private List<String> conditions = List.of();

    private boolean wantsValue(String annotation) {
      if (unknown.size() < IgnoredKeys.KEYS_MAX && IgnoredKeys.isUnknown(annotation)) {
        unknown.add(annotation);
      }
      return Annotations.READ.contains(annotation) || annotation.equals(PURELB);
    }

    private void spec(String name, JsonParser json) throws IOException {
      switch (name) {
        case "type" -> type = JsonStream.textOrEmpty(json);
        case "loadBalancerClass" -> loadBalancerClass = JsonStream.textOrEmpty(json);
        case "loadBalancerIP" -> loadBalancerIp = JsonStream.textOrEmpty(json);
        case "ipFamilyPolicy" -> familyPolicy = JsonStream.textOrEmpty(json);
        case "externalTrafficPolicy" -> local = JsonStream.textOrEmpty(json).equals("Local");
        case "clusterIP" -> clusterIp = JsonStream.textOrEmpty(json);
        case "clusterIPs" -> clusterIps = JsonStream.texts(json);
        case "externalIPs" ->
            externalIps =
                parse(JsonStream.texts(json)).stream().distinct().limit(EXTERNAL_IPS_MAX).toList();
        case "ports" -> ports = JsonStream.list(json, Draft::port);
        case "selector" -> selector = JsonStream.map(json, _ -> true);
        default -> {}
      }
    }

    private static String port(JsonParser json) throws IOException {
      String[] protocol = {"TCP"};
      int[] number = {0};
      JsonStream.object(
          json,
          (name, value) -> {
            switch (name) {
              case "protocol" -> protocol[0] = JsonStream.textOrEmpty(value);
              case "port" -> number[0] = JsonStream.number(value, 0);
              default -> {}
            }
          });
      return protocol[0] + "/" + number[0];
    }

    private void status(String name, JsonParser json) throws IOException {
      switch (name) {
        case "loadBalancer" -> JsonStream.object(json, this::loadBalancer);
        case "conditions" -> conditions = JsonStream.textsOf(json, "type");
        default -> {}
      }
    }

    private void loadBalancer(String name, JsonParser json) throws IOException {
      if (name.equals("ingress")) {
        ingress =
            JsonStream.list(json, each -> JsonStream.map(each, Set.of("ip", "hostname")::contains));
      }
    }

    private List<String> ingress(String field) {
      return ingress.stream()
          .map(entry -> entry.getOrDefault(field, ""))
          .filter(text -> !text.isEmpty())
          .toList();
    }

    Service service() {
      Map<String, String> annotations = new HashMap<>(metadata.annotations());
      annotations.remove(PURELB);
      unknown.forEach(name -> annotations.put(name, ""));
      List<ServiceIp> ips = parse(ingress("ip"));
      var spec =
          new Service.Spec(
              loadBalancerClass,
              loadBalancerIp,
              parse(clusterIps.isEmpty() ? List.of(clusterIp) : clusterIps).stream()
                  .map(AddressFamily::of)
                  .distinct()
                  .toList(),
              switch (familyPolicy) {
                case "PreferDualStack" -> Service.FamilyPolicy.PREFER_DUAL_STACK;
                case "RequireDualStack" -> Service.FamilyPolicy.REQUIRE_DUAL_STACK;
                default -> Service.FamilyPolicy.SINGLE_STACK;
              },
              Set.copyOf(ports),
              local ? Map.copyOf(selector) : Map.of(),
              true,
              externalIps);
      return new Service(
          new ServiceKey(metadata.name().namespace(), metadata.name().name()),
          metadata.uid(),
          ApiObject.placeOf(metadata.version()),
          metadata.created(),
          metadata.labels(),
          Map.copyOf(annotations),
          spec,
          ips,
          foreignMark(ips),
          new Leftovers(
              conditions.stream().filter(Leftovers.CONDITIONS::contains).distinct().toList(),
              metadata.awaitedFinalizers()));
    }

    Service otherType() {
      var spec =
          new Service.Spec(
              "",
              "",
              List.of(),
              Service.FamilyPolicy.SINGLE_STACK,
              Set.of(),
              Map.of(),
              false,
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

    long leastBytes() {
      return EXTRA_BYTES + (long) EXTERNAL_IP_BYTES * externalIps.size();
    }

    private static List<ServiceIp> parse(List<String> texts) {
      return texts.stream().map(ServiceIp::parse).filter(Objects::nonNull).toList();
    }

    private @Nullable ForeignMark foreignMark(List<ServiceIp> ips) {

      if (metadata.annotations().containsKey(PURELB)) {
        return ForeignMark.ofMetadata("the annotation " + PURELB);
      }

      if (!ingress("hostname").isEmpty()) {
        return ForeignMark.ofStatus("a host name in its status");
      }
      if (ips.size() < ingress("ip").size()) {
        return ForeignMark.ofStatus("a malformed IP in its status");
      }
      // Leaving such a Service out would hide its IPs, and stop assigning for the whole cluster.
      return metadata.hasTooManyLabels()
          ? ForeignMark.ofMetadata(
              "more than " + ApiObject.LABELS_MAX + " labels, which Starling does not read")
          : null;
    }

    long bytes() {
      return metadata.bytes()
          + leastBytes()
          + Weight.of(List.of(loadBalancerClass, loadBalancerIp))
          + Weight.of(ports)
          + Weight.of(unknown)
          + Weight.of(metadata.awaitedFinalizers())
          + Weight.of(ingress("ip"))
          + (local ? Weight.of(selector) : 0);
    }
  }
}
