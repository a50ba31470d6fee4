package dev.starling.kube.deadnode.marks.json;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.deadnode.marks.rules.Scope;
import dev.starling.kube.deadnode.marks.rules.Slice;
import dev.starling.kube.model.ObjectName;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads whether a Service's Pods may be marked as not ready when their node dies.
 *
 * <p>A mark takes a Pod out of all its Services, so the owner of a Service can opt out with an
 * annotation. A headless Service must opt in: its Pods often find their peers by DNS, and a mark
 * would remove a name. Without this reader, marking for all namespaces could not respect either.
 */
public final class BackendServiceReader
    implements ObjectReader<Map.Entry<ObjectName, Slice.Choice>> {
  private static final Binder<Service> BINDER =
      MetadataReader.withAnnotation(Scope.ANNOTATION::equals).binder(Service.class);

  private record Service(Metadata metadata, Spec spec) {}

  private record Spec(String clusterIP) {}

  @Override
  public @Nullable ApiObject<Map.Entry<ObjectName, Slice.Choice>> read(JsonParser json)
      throws IOException {
    Service service = BINDER.read(json);
    Metadata metadata = service.metadata;
    Slice.Choice choice =
        service.spec.clusterIP.equals("None") ? Slice.Choice.NONE : Slice.Choice.MARK;
    String annotation = metadata.annotations().get(Scope.ANNOTATION);
    if (annotation != null) {
      choice = annotation.strip().equalsIgnoreCase("true") ? Slice.Choice.MARK : Slice.Choice.SPARE;
    }
    return metadata.with(Map.entry(metadata.name(), choice));
  }
}
