package dev.starling.kube.write;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.write.rules.SeenStatus;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads the {@code ServiceL2Status} and {@code ServiceBGPStatus} objects of any speaker.
 *
 * <p>A speaker compares them with what it announces. Without that, it could not repair one of its
 * own that was edited or deleted, nor remove one that a dead node has left behind.
 */
public final class StatusReader implements ObjectReader<SeenStatus> {
  static final String NODE = "metallb.io/node";
  static final String SERVICE_NAME = "metallb.io/service-name";
  static final String SERVICE_NAMESPACE = "metallb.io/service-namespace";
  private static final Binder<Resource> BINDER =
      Binder.of(Resource.class).withKeys(Set.of(NODE, SERVICE_NAME, SERVICE_NAMESPACE)::contains);

  private record Resource(OwnedMetadata metadata, Status status) {}

  private record OwnedMetadata(
      String namespace,
      String name,
      String uid,
      String resourceVersion,
      SortedMap<String, String> labels,
      List<Owner> ownerReferences) {
    String label(String key) {
      return labels.getOrDefault(key, "");
    }
  }

  private record Owner(String uid) {}

  /** A {@code ServiceL2Status} has interfaces, and a {@code ServiceBGPStatus} has peers. */
  private record Status(
      String serviceNamespace,
      String serviceName,
      String node,
      List<Interface> interfaces,
      List<String> peers) {
    SeenStatus.Told told() {
      SortedSet<String> names = new TreeSet<>(peers);
      interfaces.forEach(it -> names.add(it.name));
      return new SeenStatus.Told(new ObjectName(serviceNamespace, serviceName), node, names);
    }
  }

  private record Interface(String name) {}

  public StatusReader() {}

  @Override
  public @Nullable ApiObject<SeenStatus> read(JsonParser json) throws IOException {
    Resource resource = BINDER.read(json);
    OwnedMetadata metadata = resource.metadata;
    if (metadata.name.isEmpty()) {
      return null;
    }
    var seen =
        new SeenStatus(
            metadata.name,
            metadata.uid,
            metadata.resourceVersion,
            new ObjectName(metadata.label(SERVICE_NAMESPACE), metadata.label(SERVICE_NAME)),
            metadata.label(NODE),
            resource.status.told(),
            new TreeSet<>(metadata.ownerReferences.stream().map(Owner::uid).toList()));
    var name = new ObjectName(metadata.namespace, metadata.name);
    return new ApiObject<>(name, metadata.resourceVersion, seen);
  }
}
