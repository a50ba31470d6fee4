package dev.starling.core.json;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.json.JsonReadContext;

/**
 * Reads a JSON value into lists and ordered maps. Each user chooses what it keeps.
 *
 * @param depthMax the levels of objects and arrays to read, which bounds the stack
 * @param names returns a field's key, or null to skip the field; the parser is on the field's value
 * @param leaves returns the value of a scalar, or null to omit it. It also gets the last token of
 *     an object or array that is too deep.
 */
public record JsonReader(int depthMax, Part<String> names, Part<Object> leaves) {
  /** The result of {@code leaves} for a value that is kept as null. */
  public static final Object NULL = new Object();

  /** Converts the parser's current token, and does not advance the parser. */
  @FunctionalInterface
  public interface Part<T> {
    @Nullable T read(JsonParser json) throws IOException;
  }

  /**
   * Reads the value that starts at the current token, and leaves the parser on its last token.
   *
   * @throws IOException if the input ends early; the parser's own exceptions are unchecked
   */
  public @Nullable Object read(JsonParser json) throws IOException {
    return plain(value(json, depthMax));
  }

  private @Nullable Object value(JsonParser json, int levels) throws IOException {
    if (levels > 0 && json.hasToken(JsonToken.START_OBJECT)) {
      return object(json, levels - 1);
    }
    if (levels > 0 && json.hasToken(JsonToken.START_ARRAY)) {
      return array(json, levels - 1);
    }
    skip(json);
    return leaves.read(json);
  }

  private Map<String, @Nullable Object> object(JsonParser json, int levels) throws IOException {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    while (next(json) == JsonToken.PROPERTY_NAME) {
      next(json);
      String name = names.read(json);
      if (name == null) {
        skip(json);
        continue;
      }
      Object value = value(json, levels);
      if (value != null) {
        fields.put(name, plain(value));
      }
    }
    return fields;
  }

  private List<@Nullable Object> array(JsonParser json, int levels) throws IOException {
    List<@Nullable Object> items = new ArrayList<>();
    while (next(json) != JsonToken.END_ARRAY) {
      Object value = value(json, levels);
      if (value != null) {
        items.add(plain(value));
      }
    }
    return items;
  }

  private static @Nullable Object plain(@Nullable Object value) {
    return NULL.equals(value) ? null : value;
  }

  /**
   * Skips the content of an object or array. Jackson's {@code skipChildren} would leave the last
   * name of each level in the parser, which lives as long as a watch; a name may take a megabyte.
   */
  public static void skip(JsonParser json) throws IOException {
    int open =
        json.hasToken(JsonToken.START_OBJECT) || json.hasToken(JsonToken.START_ARRAY) ? 1 : 0;
    while (open > 0) {
      switch (next(json)) {
        case START_OBJECT, START_ARRAY -> open++;
        case END_OBJECT, END_ARRAY -> open--;
        case PROPERTY_NAME -> ((JsonReadContext) json.streamReadContext()).setCurrentName("");
        default -> {}
      }
    }
  }

  private static JsonToken next(JsonParser json) throws IOException {
    JsonToken token = json.nextToken();
    if (token == null) {
      throw new IOException("a value that does not end");
    }
    return token;
  }
}
