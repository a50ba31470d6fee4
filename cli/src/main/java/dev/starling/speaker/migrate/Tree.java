package dev.starling.speaker.migrate;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import dev.starling.speaker.kube.inputs.ApiObject;
import dev.starling.speaker.kube.inputs.Json;
import dev.starling.speaker.kube.inputs.ObjectReader;
import dev.starling.speaker.kube.inputs.SelectorReader;
import dev.starling.speaker.kube.model.LabelSelector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An immutable JSON value. A field that is missing, or has another type, reads as empty. */
public record Tree(@Nullable Object value) {
  public static final Tree NONE = new Tree(null);
  private static final JsonFactory FACTORY = Json.factory();
  private static final int DEPTH_MAX = 32;

  /** Parses a text, and throws {@link UncheckedIOException} if it is no JSON. */
  public static Tree parse(String text) {
    return new Tree(decode(text, Tree::valueOf));
  }

  private static <T> @Nullable T decode(String text, Json.Element<T> reader) {
    try (JsonParser json = FACTORY.createParser(text)) {
      json.nextToken();
      return reader.read(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable Object valueOf(JsonParser json) throws IOException {
    if (json.getParsingContext().getNestingDepth() > DEPTH_MAX) {
      return null;
    }
    return switch (json.currentToken()) {
      case START_OBJECT -> {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        Json.object(json, (name, field) -> fields.put(name.intern(), valueOf(field)));
        yield fields;
      }
      case START_ARRAY -> Json.list(json, Tree::valueOf);
      case VALUE_STRING -> json.getText();
      case VALUE_NUMBER_INT -> json.getNumberValue();
      case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
      case null, default -> null;
    };
  }

  /** Returns an object of names and values, without the values that are null or empty. */
  static Tree of(@Nullable Object... namesAndValues) {
    Map<String, Tree> fields = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      Tree field = wrap(namesAndValues[i + 1]);
      if (!field.isEmpty()) {
        fields.put(String.valueOf(namesAndValues[i]), field);
      }
    }
    return new Tree(fields);
  }

  private static Tree wrap(@Nullable Object value) {
    return value instanceof Tree tree ? tree : new Tree(value);
  }

  public Tree at(String... path) {
    Tree found = this;
    for (String name : path) {
      found = found.value instanceof Map<?, ?> map ? wrap(map.get(name)) : NONE;
    }
    return found;
  }

  public boolean exists() {
    return value != null;
  }

  boolean isEmpty() {
    return text().isEmpty() && items().isEmpty() && fields().isEmpty();
  }

  String text(String... path) {
    Object found = at(path).value;
    return found == null || found instanceof Map || found instanceof Collection
        ? ""
        : found.toString();
  }

  boolean isTrue(String... path) {
    return text(path).equals("true");
  }

  public List<Tree> items(String... path) {
    return at(path).value instanceof Collection<?> all
        ? all.stream().map(Tree::wrap).toList()
        : List.of();
  }

  List<String> texts(String... path) {
    return items(path).stream().map(Tree::text).toList();
  }

  Map<String, Tree> fields(String... path) {
    Map<String, Tree> fields = new LinkedHashMap<>();
    if (at(path).value instanceof Map<?, ?> map) {
      map.forEach((name, field) -> fields.put(String.valueOf(name), wrap(field)));
    }
    return fields;
  }

  String name() {
    return text("metadata", "name");
  }

  String namespace() {
    return text("metadata", "namespace");
  }

  String key() {
    return namespace().isEmpty() ? name() : namespace() + "/" + name();
  }

  String title() {
    return text("kind") + " " + key();
  }

  String annotation(String name) {
    return text("metadata", "annotations", name);
  }

  SortedMap<String, String> labels() {
    SortedMap<String, String> labels = new TreeMap<>();
    fields("metadata", "labels").forEach((name, label) -> labels.put(name, label.text()));
    return labels;
  }

  /** Applies a JSON merge patch. */
  Tree merge(Tree patch) {
    if (!(patch.value instanceof Map)) {
      return patch;
    }
    Map<String, Tree> merged = fields();
    patch.fields().forEach((name, field) -> merged.put(name, at(name).merge(field)));
    merged.values().removeIf(field -> !field.exists());
    return new Tree(merged);
  }

  /** Reads this value with one of the speaker's parsers. */
  <T> T as(Json.Element<T> reader) {
    return Objects.requireNonNull(decode(json(), reader));
  }

  /** Reads a label selector. A missing one selects everything. */
  LabelSelector selector() {
    return (exists() ? this : of()).as(SelectorReader::read);
  }

  /** Returns what a speaker keeps of these objects. */
  static <T> List<T> kept(Collection<Tree> objects, ObjectReader<T> reader) {
    List<T> all = new ArrayList<>();
    for (Tree each : objects) {
      ApiObject<T> object = decode(each.json(), reader::read);
      if (object != null && object.kept() != null) {
        all.add(object.kept());
      }
    }
    return all;
  }

  /** Returns JSON in ASCII, which is also YAML and safe for a terminal. */
  String json() {
    return switch (value) {
      case Map<?, ?> _ ->
          fields().entrySet().stream()
              .map(field -> quoted(field.getKey()) + ": " + field.getValue().json())
              .collect(Collectors.joining(", ", "{", "}"));
      case Collection<?> _ ->
          items().stream().map(Tree::json).collect(Collectors.joining(", ", "[", "]"));
      case String text -> quoted(text);
      case null, default -> String.valueOf(value);
    };
  }

  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ' || c > '~') {
        quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
      } else {
        quoted.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      }
    }
    return quoted.append('"').toString();
  }

  /** Returns an object as YAML. Texts are quoted, because Helm reads {@code on} as true. */
  String yaml() {
    StringBuilder yaml = new StringBuilder();
    fields()
        .forEach(
            (name, field) -> {
              yaml.append(
                  name.matches("(?i)(?!(yes|no|on|off|true|false|null)$)[a-z]\\w+")
                      ? name
                      : quoted(name));
              if (!field.fields().isEmpty()) {
                yaml.append(":\n").append(field.yaml().indent(2));
              } else if (!field.items().isEmpty()
                  && field.items().stream().noneMatch(item -> item.fields().isEmpty())) {
                yaml.append(":\n");
                field
                    .items()
                    .forEach(
                        item -> yaml.append("  - ").append(item.yaml().indent(4).stripLeading()));
              } else {
                yaml.append(": ").append(field.json()).append('\n');
              }
            });
    return yaml.toString();
  }
}
