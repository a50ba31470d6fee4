package dev.starling.kube.write;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonTree;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.write.rules.SeenStatus;
import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** Reads {@code ServiceL2Status} and {@code ServiceBGPStatus} objects of any speaker. */
public final class StatusReader implements ObjectReader<SeenStatus> {
  static final String NODE = "metallb.io/node";
  static final String SERVICE_NAME = "metallb.io/service-name";
  static final String SERVICE_NAMESPACE = "metallb.io/service-namespace";

  public StatusReader() {}

  @Override
  public @Nullable ApiObject<SeenStatus> read(JsonParser json) throws IOException {
    JsonTree object = JsonTree.readStrings(json);
    JsonTree metadata = object.at("metadata");
    String name = metadata.text("name");
    if (name.isEmpty()) {
      return null;
    }
    String version = metadata.text("resourceVersion");
    JsonTree labels = metadata.at("labels");
    SeenStatus seen =
        new SeenStatus(
            name,
            metadata.text("uid"),
            version,
            new ObjectName(labels.text(SERVICE_NAMESPACE), labels.text(SERVICE_NAME)),
            labels.text(NODE),
            told(object.at("status")),
            texts(metadata, "ownerReferences", "uid"));
    return new ApiObject<>(new ObjectName(metadata.text("namespace"), name), version, seen);
  }

  private static SeenStatus.Told told(JsonTree status) {
    SortedSet<String> names = texts(status, "interfaces", "name");
    names.addAll(status.texts("peers"));
    return new SeenStatus.Told(
        new ObjectName(status.text("serviceNamespace"), status.text("serviceName")),
        status.text("node"),
        names);
  }

  private static SortedSet<String> texts(JsonTree of, String list, String field) {
    SortedSet<String> texts = new TreeSet<>();
    of.objects(list).forEach(element -> texts.add(element.text(field)));
    return texts;
  }
}
