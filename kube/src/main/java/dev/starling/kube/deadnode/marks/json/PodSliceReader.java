package dev.starling.kube.deadnode.marks.json;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.deadnode.marks.rules.PodRef;
import dev.starling.kube.deadnode.marks.rules.Slice;
import dev.starling.kube.model.ObjectName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** Reads an EndpointSlice with the Pods of some nodes. Other endpoints are kept once per node. */
public final class PodSliceReader implements ObjectReader<Slice> {
  private static final String SERVICE = "kubernetes.io/service-name";
  private static final String MANAGER = "endpointslice.kubernetes.io/managed-by";

  /** Only this controller's slices are trusted to say where a Pod runs. */
  private static final String CONTROLLER = "endpointslice-controller.k8s.io";

  private final Set<String> nodes;

  public PodSliceReader(Set<String> nodes) {
    this.nodes = nodes;
  }

  @Override
  public @Nullable ApiObject<Slice> read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    draft.metadata.read(json, draft::field);
    return draft.metadata.with(draft.slice(), 0);
  }

  private final class Draft {
    private final Metadata metadata = Metadata.withLabel(Set.of(SERVICE, MANAGER)::contains);
    private String family = "";
    private List<EndpointDraft> endpoints = List.of();

    void field(String name, JsonParser json) throws IOException {
      switch (name) {
        case "addressType" -> family = JsonStream.textOrEmpty(json);
        case "endpoints" -> endpoints = JsonStream.list(json, EndpointDraft::read);
        default -> {}
      }
    }

    @Nullable Slice slice() {
      String service = metadata.labels().getOrDefault(SERVICE, "");
      if (service.isEmpty()) {
        return null;
      }
      return new Slice(
          new ObjectName(metadata.name().namespace(), service),
          family,
          endpoints.stream()
              .filter(each -> !each.terminating)
              .map(this::endpoint)
              .distinct()
              .toList());
    }

    private Slice.Endpoint endpoint(EndpointDraft draft) {
      String namespace = metadata.name().namespace();
      Map<String, String> target = draft.target;
      var pod =
          new PodRef(namespace, target.getOrDefault("name", ""), target.getOrDefault("uid", ""));
      boolean markable =
          nodes.contains(draft.node)
              && CONTROLLER.equals(metadata.labels().get(MANAGER))
              && "Pod".equals(target.get("kind"))
              && namespace.equals(target.get("namespace"))
              && MarksCodec.isValid(pod);
      boolean ready = !Boolean.FALSE.equals(draft.serving == null ? draft.ready : draft.serving);
      return new Slice.Endpoint(draft.node, markable ? pod : null, ready);
    }
  }

  private static final class EndpointDraft {
    private static final Set<String> TARGET = Set.of("kind", "namespace", "name", "uid");

    private String node = "";
    private Map<String, String> target = Map.of();
    private @Nullable Boolean ready;
    private @Nullable Boolean serving;
    private boolean terminating;

    static EndpointDraft read(JsonParser json) throws IOException {
      EndpointDraft draft = new EndpointDraft();
      JsonStream.object(json, draft::field);
      return draft;
    }

    private void field(String name, JsonParser json) throws IOException {
      switch (name) {
        case "nodeName" -> node = JsonStream.textOrEmpty(json);
        case "targetRef" -> target = JsonStream.map(json, TARGET::contains);
        case "conditions" -> JsonStream.object(json, this::condition);
        default -> {}
      }
    }

    private void condition(String name, JsonParser json) {
      switch (name) {
        case "ready" -> ready = JsonStream.truth(json);
        case "serving" -> serving = JsonStream.truth(json);
        case "terminating" -> terminating = Boolean.TRUE.equals(JsonStream.truth(json));
        default -> {}
      }
    }
  }
}
