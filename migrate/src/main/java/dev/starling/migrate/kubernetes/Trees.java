package dev.starling.migrate.kubernetes;

import dev.starling.core.json.JsonFaults;
import dev.starling.core.json.JsonReader;
import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.JsonTree;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.watch.readers.SelectorReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Converts trees from and to text, and passes them through the speaker's parsers. */
public final class Trees {
  private static final JsonFactory FACTORY = JsonStream.factory();
  private static final int DEPTH_MAX = 32;

  /** Interns the names, which repeat in each object of a list. */
  private static final JsonReader READER =
      new JsonReader(DEPTH_MAX, json -> json.currentName().intern(), Trees::leaf);

  private Trees() {}

  /** Parses a text, and throws {@link UncheckedIOException} if it is no JSON. */
  public static JsonTree parse(String text) {
    return new JsonTree(decode(text, READER::read));
  }

  private static <T> @Nullable T decode(String text, JsonStream.Element<T> reader) {
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      json.nextToken();
      return reader.read(json);
    } catch (JacksonException e) {
      throw new UncheckedIOException(JsonFaults.checked(e));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable Object leaf(JsonParser json) throws IOException {
    return switch (json.currentToken()) {
      case VALUE_STRING -> json.getString();
      case VALUE_NUMBER_INT -> json.getNumberValue();
      case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
      // In a merge patch, a null field removes its counterpart.
      case null, default -> json.streamReadContext().inObject() ? JsonReader.NULL : null;
    };
  }

  /** Reads a label selector. A missing one selects everything. */
  static LabelSelector selector(JsonTree tree) {
    return Objects.requireNonNull(decode(tree.exists() ? json(tree) : "{}", SelectorReader::read));
  }

  /** Returns what a speaker keeps of these objects. */
  static <T> List<T> kept(Collection<JsonTree> objects, ObjectReader<T> reader) {
    List<T> all = new ArrayList<>();
    for (JsonTree each : objects) {
      ApiObject<T> object = decode(json(each), reader::read);
      if (object != null && object.kept() != null) {
        all.add(object.kept());
      }
    }
    return all;
  }

  /** Returns JSON in ASCII, which is also YAML and safe for a terminal. */
  static String json(JsonTree tree) {
    return append(tree, new StringBuilder()).toString();
  }

  /** One buffer for all levels, because a prediction writes each Service several times. */
  private static StringBuilder append(JsonTree tree, StringBuilder json) {
    String separator = "";
    switch (tree.value()) {
      case Map<?, ?> _ -> {
        json.append('{');
        for (Map.Entry<String, JsonTree> field : tree.fields().entrySet()) {
          append(field.getValue(), quote(field.getKey(), json.append(separator)).append(": "));
          separator = ", ";
        }
        json.append('}');
      }
      case Collection<?> _ -> {
        json.append('[');
        for (JsonTree item : tree.items()) {
          append(item, json.append(separator));
          separator = ", ";
        }
        json.append(']');
      }
      case String text -> quote(text, json);
      case null, default -> json.append(tree.value());
    }
    return json;
  }

  private static StringBuilder quote(String text, StringBuilder quoted) {
    quoted.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ' || c > '~') {
        quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
      } else {
        quoted.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      }
    }
    return quoted.append('"');
  }

  /** Returns an object as YAML. Texts are quoted, because Helm reads {@code on} as true. */
  static String yaml(JsonTree tree) {
    StringBuilder yaml = new StringBuilder();
    tree.fields()
        .forEach(
            (name, field) -> {
              yaml.append(
                  name.matches("(?i)(?!(yes|no|on|off|true|false|null)$)[a-z]\\w+")
                      ? name
                      : quote(name, new StringBuilder()));
              if (!field.fields().isEmpty()) {
                yaml.append(":\n").append(yaml(field).indent(2));
              } else if (!field.items().isEmpty()
                  && field.items().stream().noneMatch(item -> item.fields().isEmpty())) {
                yaml.append(":\n");
                field
                    .items()
                    .forEach(
                        item -> yaml.append("  - ").append(yaml(item).indent(4).stripLeading()));
              } else {
                yaml.append(": ").append(json(field)).append('\n');
              }
            });
    return yaml.toString();
  }
}
