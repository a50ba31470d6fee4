package dev.starling.speaker.kube.inputs;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.starling.speaker.kube.model.bgp.BgpObject;
import dev.starling.speaker.kube.model.bgp.SpecValue;
import dev.starling.speaker.kube.model.bgp.SpecValue.Members;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/** Reads an object of any of MetalLB's BGP kinds, with its whole spec. */
@Internal
public final class BgpObjectReader implements ObjectReader<BgpObject> {
  /** The values of a selector's expression, the deepest known field, are at level 6. */
  private static final int DEPTH_MAX = 8;

  /** Returns a reader of Secrets that keeps the shared password and that of {@code node}. */
  public static ObjectReader<BgpObject> ofSecrets(String node) {
    return json -> {
      Metadata metadata = Metadata.bare();
      SortedMap<String, SpecValue> spec = new TreeMap<>();
      metadata.read(
          json,
          (name, value) -> {
            switch (name) {
              case "type" ->
                  spec.put(BgpObject.SECRET_TYPE, new SpecValue.Text(Json.textOrEmpty(value)));
              case "data" -> passwords(value, node, spec);
              default -> {}
            }
          });
      return object(metadata, new Members(spec));
    };
  }

  private static void passwords(JsonParser json, String node, SortedMap<String, SpecValue> spec)
      throws IOException {
    Json.map(json, key -> key.equals(BgpObject.PASSWORD) || key.equals(node))
        .forEach(
            (key, base64) ->
                spec.put(
                    key.equals(BgpObject.PASSWORD) ? key : BgpObject.NODE_PASSWORD,
                    decoded(base64)));
  }

  private static SpecValue decoded(String base64) {
    try {
      byte[] bytes = Base64.getDecoder().decode(base64);
      return new SpecValue.Text(new String(bytes, StandardCharsets.ISO_8859_1));
    } catch (IllegalArgumentException _) {
      return new SpecValue.Other();
    }
  }

  @Override
  public @Nullable ApiObject<BgpObject> read(JsonParser json) throws IOException {
    Metadata metadata = Metadata.bare();
    SortedMap<String, SpecValue> spec = new TreeMap<>();
    metadata.read(json, Json.in("spec", into(spec, 1)));
    return object(metadata, new Members(spec));
  }

  private static @Nullable ApiObject<BgpObject> object(Metadata metadata, Members spec) {
    var object = new BgpObject(metadata.name().name(), metadata.uid(), metadata.created(), spec);
    return metadata.with(object, metadata.bytes() + bytes(spec));
  }

  private static Members members(JsonParser json, int depth) throws IOException {
    SortedMap<String, SpecValue> members = new TreeMap<>();
    Json.object(json, into(members, depth));
    return new Members(members);
  }

  private static Json.Field into(SortedMap<String, SpecValue> members, int depth) {
    return (name, json) -> {
      if (!json.hasToken(JsonToken.VALUE_NULL)) {
        members.put(name, value(json, depth));
      }
    };
  }

  private static SpecValue value(JsonParser json, int depth) throws IOException {
    if (depth > DEPTH_MAX) {
      return new SpecValue.Other();
    }
    return switch (json.currentToken()) {
      case VALUE_STRING -> new SpecValue.Text(json.getText());
      case VALUE_TRUE, VALUE_FALSE -> new SpecValue.Flag(json.getBooleanValue());
      case VALUE_NUMBER_INT ->
          json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? new SpecValue.Other()
              : new SpecValue.Whole(json.getLongValue());
      case START_ARRAY -> new SpecValue.Items(Json.list(json, item -> value(item, depth + 1)));
      case START_OBJECT -> members(json, depth + 1);
      case null, default -> new SpecValue.Other();
    };
  }

  private static long bytes(SpecValue value) {
    return switch (value) {
      case SpecValue.Text(String text) -> Weight.of(text);
      case SpecValue.Items(List<SpecValue> items) ->
          Weight.of("") + items.stream().mapToLong(BgpObjectReader::bytes).sum();
      case Members(SortedMap<String, SpecValue> byName) ->
          Weight.of("")
              + Weight.of(byName.keySet())
              + byName.values().stream().mapToLong(BgpObjectReader::bytes).sum();
      default -> Weight.of("");
    };
  }
}
