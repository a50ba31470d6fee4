package dev.starling.kube.deadnode.marks.json;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.deadnode.marks.rules.PodRef;
import dev.starling.kube.deadnode.marks.rules.Slice;
import dev.starling.kube.model.ObjectName;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads an EndpointSlice to find the Pods of dead nodes, which the speakers then mark as not ready.
 *
 * <p>When n2 has died, its endpoints are kept with their Pods. The other endpoints are kept once
 * for each node and state, which suffices to tell whether the Service has a ready Pod elsewhere.
 *
 * <p>A tenant may write slices of its own, and could name any Pod as running on n2. So a Pod counts
 * only in a slice of Kubernetes' own controller, in the slice's namespace, and with a name that is
 * safe in a request's path.
 */
public final class PodSliceReader implements ObjectReader<Slice> {
  private static final String SERVICE = "kubernetes.io/service-name";
  private static final String MANAGER = "endpointslice.kubernetes.io/managed-by";

  /** Only this controller's slices are trusted to say where a Pod runs. */
  private static final String CONTROLLER = "endpointslice-controller.k8s.io";

  private static final Binder<Resource> BINDER =
      MetadataReader.withLabel(Set.of(SERVICE, MANAGER)::contains).binder(Resource.class);

  private final Set<String> nodes;

  private record Resource(Metadata metadata, String addressType, List<Entry> endpoints) {}

  private record Entry(String nodeName, Target targetRef, Conditions conditions) {}

  private record Target(String kind, @Nullable String namespace, String name, String uid) {}

  private record Conditions(
      @Nullable Boolean ready, @Nullable Boolean serving, boolean terminating) {
    /** With {@code publishNotReadyAddresses}, only {@code serving} tells the Pod's real state. */
    boolean isReady() {
      return !Boolean.FALSE.equals(serving == null ? ready : serving);
    }
  }

  public PodSliceReader(Set<String> nodes) {
    this.nodes = nodes;
  }

  @Override
  public @Nullable ApiObject<Slice> read(JsonParser json) throws IOException {
    Resource slice = BINDER.read(json);
    Metadata metadata = slice.metadata;
    String service = metadata.labels().getOrDefault(SERVICE, "");
    if (service.isEmpty()) {
      return metadata.with(null);
    }
    return metadata.with(
        new Slice(
            new ObjectName(metadata.name().namespace(), service),
            slice.addressType,
            slice.endpoints.stream()
                .filter(entry -> !entry.conditions.terminating)
                .map(entry -> endpoint(metadata, entry))
                .distinct()
                .toList()));
  }

  private Slice.Endpoint endpoint(Metadata slice, Entry entry) {
    String namespace = slice.name().namespace();
    Target target = entry.targetRef;
    var pod = new PodRef(namespace, target.name, target.uid);
    boolean markable =
        nodes.contains(entry.nodeName)
            && CONTROLLER.equals(slice.labels().get(MANAGER))
            && target.kind.equals("Pod")
            && namespace.equals(target.namespace)
            && MarksCodec.isValid(pod);
    return new Slice.Endpoint(entry.nodeName, markable ? pod : null, entry.conditions.isReady());
  }
}
