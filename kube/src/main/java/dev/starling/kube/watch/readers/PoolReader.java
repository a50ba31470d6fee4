package dev.starling.kube.watch.readers;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.AddressPool;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads MetalLB's IPAddressPools (metallb.io/v1beta1). A speaker announces a Service's IP only if a
 * pool has it, and the pool's name and labels select the advertisements. For one thread.
 *
 * <p>Announcing needs only the addresses. But the speakers also refuse an invalid edit of a pool,
 * and then go on assigning IPs from its last accepted version, which the API server no longer has.
 * For that, {@link #withDefinition} keeps the whole spec. {@code RefusedEditsTest} shows it in use.
 */
public final class PoolReader implements ObjectReader<AddressPool> {
  private static final JsonFactory FACTORY = JsonStream.factory();

  private final Binder<Pool> binder;

  private record Pool(Metadata metadata, Spec spec) {}

  private record Spec(List<String> addresses) {}

  private record CopiedPool(Metadata metadata, @Nullable CopiedSpec spec) {}

  private record CopiedSpec(List<String> addresses, String json) {}

  /** A reader that keeps the annotations whose name is wanted. */
  public PoolReader(Predicate<String> annotationWanted) {
    binder = MetadataReader.whole(annotationWanted, new Interner<>()).binder(Pool.class);
  }

  @Override
  public @Nullable ApiObject<AddressPool> read(JsonParser json) throws IOException {
    Pool pool = binder.read(json);
    return kept(pool.metadata, pool.spec.addresses, null);
  }

  /** Returns a reader that also keeps {@link AddressPool#definition}. */
  public static ObjectReader<AddressPool> withDefinition(Predicate<String> annotationWanted) {
    Binder<CopiedPool> binder =
        MetadataReader.whole(annotationWanted, new Interner<>())
            .binder(CopiedPool.class)
            .with(CopiedSpec.class, PoolReader::copy);
    return json -> {
      CopiedPool pool = binder.read(json);
      CopiedSpec spec = pool.spec == null ? new CopiedSpec(List.of(), "{}") : pool.spec;
      return kept(pool.metadata, spec.addresses, definition(pool.metadata, spec));
    };
  }

  private static @Nullable ApiObject<AddressPool> kept(
      Metadata metadata, List<String> addresses, @Nullable String definition) {
    return metadata.with(
        new AddressPool(
            metadata.name().name(),
            metadata.labels(),
            metadata.annotations(),
            addresses,
            definition),
        metadata.bytes() + Weight.of(addresses) + (definition == null ? 0 : Weight.of(definition)));
  }

  /** An address of the wrong type becomes an empty one, for which the pool is refused. */
  private static CopiedSpec copy(JsonParser json) throws IOException {
    List<String> addresses = new ArrayList<>();
    var text = new StringWriter();
    try (JsonGenerator copy = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
      copy.writeStartObject();
      JsonStream.object(
          json,
          (name, value) -> {
            copy.writeName(name);
            if (name.equals("addresses") && value.hasToken(JsonToken.START_ARRAY)) {
              addresses.addAll(JsonStream.list(value, JsonStream::textOrEmpty));
              copy.writeArray(addresses.toArray(String[]::new), 0, addresses.size());
            } else {
              copy.copyCurrentStructure(value);
            }
          });
    }
    return new CopiedSpec(addresses, text.toString());
  }

  /** Speakers of different releases compare this text, so its form must not change. */
  private static String definition(Metadata metadata, CopiedSpec spec) {
    var text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
      json.writeStartObject();
      json.writeName("spec");
      json.writeRawValue(spec.json);
      json.writeObjectPropertyStart("metadata");
      json.writeStringProperty("name", metadata.name().name());
      json.writeStringProperty("uid", metadata.uid());
    }
    return text.toString();
  }
}
