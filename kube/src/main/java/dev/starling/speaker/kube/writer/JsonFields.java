package dev.starling.speaker.kube.writer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.starling.speaker.kube.inputs.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/**
 * The texts of a JSON object and of those in it. What is no text, list or object reads as missing,
 * and so does what is never used: who manages which field, and the content of a Secret.
 */
@Internal
public final class JsonFields {
  private static final Set<String> LEFT_OUT = Set.of("managedFields", "data", "stringData");

  /** What is deeper reads as missing: each level takes of the stack. */
  private static final int DEPTH_MAX = 50;

  /** Without any field. */
  public static final JsonFields NONE = new JsonFields(Map.of());

  private final Map<String, Object> fields;

  private JsonFields(Map<String, Object> fields) {
    this.fields = fields;
  }

  /**
   * Reads the value that the parser is on, and leaves it at the end of it.
   *
   * @throws IOException if it breaks off or is no JSON
   */
  public static JsonFields read(JsonParser json) throws IOException {
    return json.currentToken() == JsonToken.START_OBJECT ? new JsonFields(map(json)) : NONE;
  }

  private static Map<String, Object> map(JsonParser json) throws IOException {
    Map<String, Object> map = new TreeMap<>();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      Object value = LEFT_OUT.contains(name) ? null : value(json);
      Json.skip(json);
      if (value != null) {
        map.put(name, value);
      }
    }
    return map;
  }

  private static @Nullable Object value(JsonParser json) throws IOException {
    if (json.getParsingContext().getNestingDepth() > DEPTH_MAX) {
      Json.skip(json);
      return null;
    }
    return switch (json.currentToken()) {
      case START_OBJECT -> new JsonFields(map(json));
      case START_ARRAY -> Json.list(json, JsonFields::value);
      case VALUE_STRING -> json.getText();
      case null, default -> null;
    };
  }

  /** The names of the fields. */
  public Set<String> names() {
    return Set.copyOf(fields.keySet());
  }

  /** The text of a field, or empty. */
  public String text(String name) {
    return fields.get(name) instanceof String text ? text : "";
  }

  /** The object of a field, or one without fields. */
  public JsonFields object(String name) {
    return fields.get(name) instanceof JsonFields object ? object : NONE;
  }

  /** The texts in the list of a field. */
  public List<String> texts(String name) {
    return elements(name, String.class);
  }

  /** The objects in the list of a field. */
  public List<JsonFields> objects(String name) {
    return elements(name, JsonFields.class);
  }

  private <T> List<T> elements(String name, Class<T> type) {
    return fields.get(name) instanceof List<?> list
        ? list.stream().filter(type::isInstance).map(type::cast).toList()
        : List.of();
  }
}
