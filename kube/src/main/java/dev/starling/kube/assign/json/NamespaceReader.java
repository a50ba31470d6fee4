package dev.starling.kube.assign.json;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import java.io.IOException;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads the labels of namespaces for the allocator. A pool's {@code namespaceSelectors} admit
 * Services by those labels, so without them such a pool would give no IP. For one thread.
 */
public final class NamespaceReader implements ObjectReader<SortedMap<String, String>> {
  private final MetadataReader reader = MetadataReader.whole(_ -> false, new Interner<>());

  @Override
  public @Nullable ApiObject<SortedMap<String, String>> read(JsonParser json) throws IOException {
    Metadata metadata = reader.readObject(json);
    return metadata.with(metadata.labels(), metadata.bytes());
  }
}
