package dev.starling.kube.watch.readers;

import dev.starling.core.json.JsonReader;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.bgp.BgpObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads an object of any of MetalLB's BGP kinds, such as a BGPPeer, with its whole spec.
 *
 * <p>The spec stays a tree of plain values, and the BGP planner checks it. That planner must see a
 * field that it does not know, or that has the wrong type, to report the object. If this reader
 * dropped a malformed {@code peers}, for example, an advertisement for one router would go to all.
 * A value that cannot be represented is kept as {@link BgpObject#UNUSABLE} for the same reason.
 */
public final class BgpObjectReader implements ObjectReader<BgpObject> {
  /** The values of a selector's expression, the deepest known field, are at level 6. */
  private static final int DEPTH_MAX = 8;

  private static final JsonReader READER =
      new JsonReader(DEPTH_MAX, JsonParser::currentName, BgpObjectReader::leaf);
  private static final Binder<Resource> BINDER =
      MetadataReader.bare().binder(Resource.class).with(Spec.class, BgpObjectReader::spec);

  private record Resource(Metadata metadata, Spec spec) {}

  private record Spec(SortedMap<String, Object> fields) {}

  private record Secret(Metadata metadata, @Nullable String type, SortedMap<String, String> data) {}

  /** Returns a reader of Secrets that keeps the shared password and that of {@code node}. */
  public static ObjectReader<BgpObject> ofSecrets(String node) {
    Binder<Secret> binder =
        MetadataReader.bare()
            .binder(Secret.class)
            .withKeys(key -> key.equals(BgpObject.PASSWORD) || key.equals(node));
    return json -> {
      Secret secret = binder.read(json);
      SortedMap<String, Object> spec = new TreeMap<>();
      if (secret.type != null) {
        spec.put(BgpObject.SECRET_TYPE, secret.type);
      }
      secret.data.forEach(
          (key, base64) ->
              spec.put(
                  key.equals(BgpObject.PASSWORD) ? key : BgpObject.NODE_PASSWORD, decoded(base64)));
      return object(secret.metadata, spec);
    };
  }

  private static Object decoded(String base64) {
    try {
      byte[] bytes = Base64.getDecoder().decode(base64);
      return new String(bytes, StandardCharsets.ISO_8859_1);
    } catch (IllegalArgumentException _) {
      return BgpObject.UNUSABLE;
    }
  }

  @Override
  public @Nullable ApiObject<BgpObject> read(JsonParser json) throws IOException {
    Resource resource = BINDER.read(json);
    return object(resource.metadata, resource.spec.fields);
  }

  private static Spec spec(JsonParser json) throws IOException {
    SortedMap<String, Object> fields = new TreeMap<>();
    JsonStream.object(
        json,
        (name, field) -> {
          Object value = READER.read(field);
          if (value != null) {
            fields.put(name, value);
          }
        });
    return new Spec(fields);
  }

  private static @Nullable ApiObject<BgpObject> object(
      Metadata metadata, SortedMap<String, Object> spec) {
    var object = new BgpObject(metadata.name().name(), metadata.uid(), metadata.created(), spec);
    return metadata.with(object, metadata.bytes() + bytes(spec));
  }

  private static @Nullable Object leaf(JsonParser json) throws IOException {
    return switch (json.currentToken()) {
      case VALUE_STRING -> json.getString();
      case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
      case VALUE_NUMBER_INT -> {
        if (json.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
          yield BgpObject.UNUSABLE;
        }
        yield json.getLongValue();
      }
      case VALUE_NULL -> json.streamReadContext().inArray() ? BgpObject.UNUSABLE : null;
      case null, default -> BgpObject.UNUSABLE;
    };
  }

  private static long bytes(Object value) {
    return switch (value) {
      case String text -> Weight.of(text);
      case Collection<?> items ->
          Weight.of("") + items.stream().mapToLong(BgpObjectReader::bytes).sum();
      case Map<?, ?> fields ->
          Weight.of(fields.keySet().stream().map(Object::toString).toList())
              + bytes(fields.values());
      default -> Weight.of("");
    };
  }
}
