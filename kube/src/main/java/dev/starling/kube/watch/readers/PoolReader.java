package dev.starling.kube.watch.readers;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.AddressPool;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Reads MetalLB's IPAddressPools (metallb.io/v1beta1). */
public final class PoolReader implements ObjectReader<AddressPool> {
  /**
   * The key of the UID and the whole spec, as JSON, among the annotations. Cache files store it
   * there. No object of the API can have a key with a space.
   */
  public static final String SPEC = "pool spec";

  private static final JsonFactory FACTORY = JsonStream.factory();

  private final boolean keepsSpec;
  private final Predicate<String> annotationWanted;
  private final Interner<String> shared = new Interner<>();

  /** A reader that keeps the annotations whose name is wanted. */
  public PoolReader(Predicate<String> annotationWanted) {
    this(annotationWanted, false);
  }

  /** A reader that may also keep {@link #SPEC}. */
  public PoolReader(Predicate<String> annotationWanted, boolean keepsSpec) {
    this.keepsSpec = keepsSpec;
    this.annotationWanted = annotationWanted;
  }

  @Override
  public @Nullable ApiObject<AddressPool> read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    if (keepsSpec) {
      return draft.readWithSpec(json);
    }
    draft.metadata.read(json, JsonStream.in("spec", draft::spec));
    Metadata metadata = draft.metadata;
    return metadata.with(
        new AddressPool(
            metadata.name().name(), metadata.labels(), metadata.annotations(), draft.addresses),
        metadata.bytes() + Weight.of(draft.addresses));
  }

  private final class Draft {
    private final Metadata metadata = Metadata.whole(annotationWanted, shared);
    private List<String> addresses = List.of();

    private @Nullable ApiObject<AddressPool> readWithSpec(JsonParser json) throws IOException {
      var text = new StringWriter();
      try (JsonGenerator copy = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
        copy.writeStartObject();
        copy.writeObjectPropertyStart("spec");
        metadata.read(json, JsonStream.in("spec", (name, value) -> copyField(name, value, copy)));
        copy.writeEndObject();
        copy.writeObjectPropertyStart("metadata");
        copy.writeStringProperty("name", metadata.name().name());
        copy.writeStringProperty("uid", metadata.uid());
      }
      SortedMap<String, String> annotations = new TreeMap<>(metadata.annotations());
      annotations.put(SPEC, text.toString());
      return metadata.with(
          new AddressPool(metadata.name().name(), metadata.labels(), annotations, addresses),
          metadata.bytes() + Weight.of(addresses) + Weight.of(text.toString()));
    }

    private void copyField(String name, JsonParser json, JsonGenerator copy) throws IOException {
      copy.writeName(name);
      if (name.equals("addresses") && json.hasToken(JsonToken.START_ARRAY)) {
        addresses = JsonStream.list(json, JsonStream::textOrEmpty);
        copy.writeArray(addresses.toArray(String[]::new), 0, addresses.size());
      } else {
        copy.copyCurrentStructure(json);
      }
    }

    private void spec(String name, JsonParser json) throws IOException {
      if (name.equals("addresses")) {
        addresses = JsonStream.texts(json);
      }
    }
  }
}
