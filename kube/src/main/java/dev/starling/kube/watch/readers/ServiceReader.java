package dev.starling.kube.watch.readers;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.BalanceFacts;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ModelRules;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Reads Services. Those of another type than {@code LoadBalancer} are not kept. */
public final class ServiceReader implements ObjectReader<KubeService> {
  private static final int PORT_DIGITS = 5;

  private final Predicate<String> annotationWanted;
  private final Interner<String> shared = new Interner<>();

  /** A reader that keeps the annotations whose name is wanted. */
  public ServiceReader(Predicate<String> annotationWanted) {
    this.annotationWanted = annotationWanted;
  }

  @Override
  public @Nullable ApiObject<KubeService> read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    draft.metadata.read(json, draft::spec, JsonStream.in("loadBalancer", draft::loadBalancer));
    SortedMap<String, String> facts = draft.balanceFacts();
    return draft.metadata.with(draft.kept(facts), draft.bytes(facts));
  }

  private static final class PortDraft {
    private static final int NUMBER_MAX = 65_535;

    private String protocol = "TCP";
    private int number;

    /** Returns null unless the port is one of TCP or UDP. */
    static BalanceFacts.@Nullable Port read(JsonParser json) throws IOException {
      var draft = new PortDraft();
      JsonStream.object(json, draft::field);
      boolean udp = draft.protocol.equals("UDP");
      return (udp || draft.protocol.equals("TCP")) && draft.number > 0 && draft.number <= NUMBER_MAX
          ? new BalanceFacts.Port(udp, draft.number)
          : null;
    }

    private void field(String name, JsonParser json) throws IOException {
      switch (name) {
        case "protocol" -> protocol = JsonStream.textOrEmpty(json);
        case "port" -> number = JsonStream.number(json, 0);
        default -> {}
      }
    }
  }

  private final class Draft {
    private final Metadata metadata = Metadata.whole(annotationWanted, shared);
    private String type = "";
    private @Nullable String loadBalancerClass;
    private @Nullable String externalTrafficPolicy;
    private @Nullable String healthCheckPort;
    private List<String> ingress = List.of();
    private List<BalanceFacts.Port> ports = List.of();
    private boolean clientAffinity;
    private List<String> sourceRanges = List.of();

    private void spec(String name, JsonParser json) throws IOException {
      switch (name) {
        case "type" -> type = JsonStream.textOrEmpty(json);
        case "loadBalancerClass" -> loadBalancerClass = JsonStream.text(json);
        case "externalTrafficPolicy" -> externalTrafficPolicy = JsonStream.text(json);
        case "ports" -> ports = JsonStream.list(json, PortDraft::read);
        case "loadBalancerSourceRanges" -> sourceRanges = JsonStream.texts(json);
        case "sessionAffinity" -> clientAffinity = "ClientIP".equals(JsonStream.text(json));
        case "healthCheckNodePort" -> {
          if (json.hasToken(JsonToken.VALUE_NUMBER_INT) && json.getStringLength() <= PORT_DIGITS) {
            healthCheckPort = json.getString();
          }
        }
        default -> {}
      }
    }

    private void loadBalancer(String name, JsonParser json) throws IOException {
      if (name.equals("ingress")) {
        ingress = JsonStream.list(json, Draft::ip);
      }
    }

    /** Returns the IP of an ingress entry; empty if it has only a host name. */
    private static String ip(JsonParser json) throws IOException {
      return JsonStream.map(json, "ip"::equals).getOrDefault("ip", "");
    }

    /** Returns the facts for {@code balance} and the service probes, if the caller plans either. */
    private SortedMap<String, String> balanceFacts() {
      SortedMap<String, String> facts = new TreeMap<>();
      boolean possible = annotationWanted.test(ModelRules.BALANCE_ANNOTATION);
      if (possible && !ports.isEmpty()) {
        facts.put(shared.one(BalanceFacts.PORTS), shared.one(BalanceFacts.portsText(ports)));
      }
      if (possible && clientAffinity) {
        facts.put(shared.one(BalanceFacts.AFFINITY), shared.one("ClientIP"));
      }
      if (possible && !sourceRanges.isEmpty()) {
        facts.put(shared.one(BalanceFacts.SOURCE_RANGES), String.join(",", sourceRanges));
      }
      return facts;
    }

    private long bytes(SortedMap<String, String> facts) {
      return metadata.bytes()
          + Weight.ofShared(facts, shared)
          + Weight.of(ingress)
          + (loadBalancerClass == null ? 0 : Weight.of(loadBalancerClass));
    }

    private @Nullable KubeService kept(SortedMap<String, String> facts) {
      if (!type.equals("LoadBalancer")) {
        return null;
      }
      SortedMap<String, String> annotations = new TreeMap<>(metadata.annotations());
      annotations.putAll(facts);
      if (healthCheckPort != null) {
        annotations.put(KubeService.HEALTH_CHECK_PORT, healthCheckPort);
      }
      return new KubeService(
          metadata.name(),
          metadata.uid(),
          metadata.created(),
          type,
          loadBalancerClass,
          externalTrafficPolicy,
          metadata.labels(),
          annotations,
          ingress);
    }
  }
}
