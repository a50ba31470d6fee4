package dev.starling.kube.client.json;

import dev.starling.core.json.JsonReader;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * A read-only view of a Kubernetes object or of a part of one. It serves code that looks at many
 * fields of a few objects: the decision at SIGTERM, and the commands that import another load
 * balancer's objects. A tree takes much memory, so the watches of whole kinds use a {@link Binder}
 * instead.
 *
 * <p>Most fields of the API are optional. Here a field that is missing, or has another type, reads
 * as empty, so a caller follows a path without a check at each step, and an odd object throws
 * nothing. {@link #readStrings} also drops the content of a Secret and what is nested too deeply;
 * {@code JsonTreeTest} shows both.
 *
 * @param value a result of {@link JsonReader}; its maps and collections may also contain trees
 */
public record JsonTree(@Nullable Object value) {
  public static final JsonTree NONE = new JsonTree(null);

  private static final int DEPTH_MAX = 50;
  private static final Set<String> SKIPPED = Set.of("managedFields", "data", "stringData");
  private static final JsonReader STRINGS =
      new JsonReader(DEPTH_MAX, JsonTree::keptName, JsonStream::text);

  /**
   * Reads the object at the parser's current token, without numbers, booleans, nulls, {@code
   * managedFields} and the content of a Secret. Returns {@link #NONE} for any other value.
   *
   * @throws IOException if the input is truncated or is not JSON
   */
  public static JsonTree readStrings(JsonParser json) throws IOException {
    return json.hasToken(JsonToken.START_OBJECT) ? new JsonTree(STRINGS.read(json)) : NONE;
  }

  /** Skips no string, because a label may have one of the skipped names. */
  private static @Nullable String keptName(JsonParser json) throws IOException {
    String name = json.currentName();
    return SKIPPED.contains(name) && !json.hasToken(JsonToken.VALUE_STRING) ? null : name;
  }

  /** Returns an object of names and values, without the values that are null or empty. */
  public static JsonTree of(@Nullable Object... namesAndValues) {
    Map<String, JsonTree> fields = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      JsonTree field = wrap(namesAndValues[i + 1]);
      if (!field.isEmpty()) {
        fields.put(String.valueOf(namesAndValues[i]), field);
      }
    }
    return new JsonTree(fields);
  }

  private static JsonTree wrap(@Nullable Object value) {
    return value instanceof JsonTree tree ? tree : new JsonTree(value);
  }

  public JsonTree at(String... path) {
    JsonTree found = this;
    for (String name : path) {
      found = found.value instanceof Map<?, ?> map ? wrap(map.get(name)) : NONE;
    }
    return found;
  }

  public boolean exists() {
    return value != null;
  }

  public boolean isEmpty() {
    return text().isEmpty() && items().isEmpty() && fields().isEmpty();
  }

  /** Returns a string, number or boolean as text. */
  public String text(String... path) {
    JsonTree found = at(path);
    return found.isScalar() ? String.valueOf(found.value) : "";
  }

  private boolean isScalar() {
    return value != null && !(value instanceof Map) && !(value instanceof Collection);
  }

  public boolean isTrue(String... path) {
    return text(path).equals("true");
  }

  public List<JsonTree> items(String... path) {
    return at(path).value instanceof Collection<?> all
        ? all.stream().map(JsonTree::wrap).toList()
        : List.of();
  }

  /** Returns the objects in a list. */
  public List<JsonTree> objects(String... path) {
    return items(path).stream().filter(item -> item.value instanceof Map).toList();
  }

  /** Returns the scalars in a list. */
  public List<String> texts(String... path) {
    return items(path).stream().filter(JsonTree::isScalar).map(JsonTree::text).toList();
  }

  public Map<String, JsonTree> fields(String... path) {
    Map<String, JsonTree> fields = new LinkedHashMap<>();
    if (at(path).value instanceof Map<?, ?> map) {
      map.forEach((name, field) -> fields.put(String.valueOf(name), wrap(field)));
    }
    return fields;
  }

  public String name() {
    return text("metadata", "name");
  }

  public String namespace() {
    return text("metadata", "namespace");
  }

  public String key() {
    return namespace().isEmpty() ? name() : namespace() + "/" + name();
  }

  public String title() {
    return text("kind") + " " + key();
  }

  public String annotation(String name) {
    return text("metadata", "annotations", name);
  }

  public SortedMap<String, String> labels() {
    SortedMap<String, String> labels = new TreeMap<>();
    fields("metadata", "labels").forEach((name, label) -> labels.put(name, label.text()));
    return labels;
  }

  /** Applies a JSON merge patch. */
  public JsonTree merge(JsonTree patch) {
    if (!(patch.value instanceof Map)) {
      return patch;
    }
    Map<String, JsonTree> merged = fields();
    patch.fields().forEach((name, field) -> merged.put(name, at(name).merge(field)));
    merged.values().removeIf(field -> !field.exists());
    return new JsonTree(merged);
  }
}
