package dev.starling.speaker.kube.inputs;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.starling.speaker.kube.model.KubeService;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads Services. Those of another type than {@code LoadBalancer} are not kept. */
public final class ServiceReader implements ObjectReader<KubeService> {
  private static final int PORT_DIGITS = 5;

  private final Predicate<String> annotationWanted;
  private final Shared<String> shared = new Shared<>();

  /** A reader that keeps the annotations whose name is wanted. */
  public ServiceReader(Predicate<String> annotationWanted) {
    this.annotationWanted = annotationWanted;
  }

  @Override
  public @Nullable ApiObject<KubeService> read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    draft.metadata.read(json, draft::spec, Json.in("loadBalancer", draft::loadBalancer));
    return draft.metadata.with(draft.kept(), draft.bytes());
  }

  private final class Draft {
    private final Metadata metadata = Metadata.whole(annotationWanted, shared);
    private String type = "";
    private @Nullable String loadBalancerClass;
    private @Nullable String externalTrafficPolicy;
    private @Nullable String healthCheckPort;
    private List<String> ingress = List.of();

    private void spec(String name, JsonParser json) throws IOException {
      switch (name) {
        case "type" -> type = Json.textOrEmpty(json);
        case "loadBalancerClass" -> loadBalancerClass = Json.text(json);
        case "externalTrafficPolicy" -> externalTrafficPolicy = Json.text(json);
        case "healthCheckNodePort" -> {
          if (json.hasToken(JsonToken.VALUE_NUMBER_INT) && json.getTextLength() <= PORT_DIGITS) {
            healthCheckPort = json.getText();
          }
        }
        default -> {}
      }
    }

    private void loadBalancer(String name, JsonParser json) throws IOException {
      if (name.equals("ingress")) {
        ingress = Json.list(json, Draft::ip);
      }
    }

    /** An entry with a host name alone has an empty IP, which says that it has none. */
    private static String ip(JsonParser json) throws IOException {
      return Json.map(json, "ip"::equals).getOrDefault("ip", "");
    }

    private long bytes() {
      return metadata.bytes()
          + Weight.of(ingress)
          + (loadBalancerClass == null ? 0 : Weight.of(loadBalancerClass));
    }

    private @Nullable KubeService kept() {
      if (!type.equals("LoadBalancer")) {
        return null;
      }
      SortedMap<String, String> annotations = metadata.annotations();
      if (healthCheckPort != null) {
        annotations = new TreeMap<>(annotations);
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
