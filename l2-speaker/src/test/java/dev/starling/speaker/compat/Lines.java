package dev.starling.speaker.compat;

import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.json.JsonFactory;

/** Turns records, JSON and metrics into one line for each field, so that additions add lines. */
final class Lines {
  private static final JsonFactory JSON = new JsonFactory();
  private static final Pattern SERIES = Pattern.compile("(starling_\\w+(\\{.*})?) \\S+");

  private Lines() {}

  /** Every value in nested records, maps and collections, as {@code path = value}. */
  static List<String> values(String path, @Nullable Object value) {
    List<String> lines = new ArrayList<>();
    switch (value) {
      case Record record -> {
        for (RecordComponent part : record.getClass().getRecordComponents()) {
          lines.addAll(values(path + "." + part.getName(), read(part, record)));
        }
      }
      case Map<?, ?> map when !map.isEmpty() ->
          map.forEach((key, item) -> lines.addAll(values(path + "[" + key + "]", item)));
      case Collection<?> items when !items.isEmpty() -> {
        int index = 0;
        for (Object item : items) {
          lines.addAll(values(path + "[" + index++ + "]", item));
        }
      }
      case null, default -> lines.add((path + " = " + value).strip());
    }
    return lines;
  }

  /** Every field of a JSON text, as {@code path: type}. */
  static List<String> jsonTypes(String json) throws IOException {
    return json(json, false);
  }

  /** Every scalar of a JSON text, as {@code path = value}. */
  static List<String> jsonValues(String json) throws IOException {
    return json(json, true);
  }

  /** Starling's type lines and series in Prometheus' text format, without the values. */
  static List<String> series(String scrape) {
    List<String> lines = new ArrayList<>();
    for (String line : scrape.lines().toList()) {
      Matcher series = SERIES.matcher(line);
      if (series.matches()) {
        lines.add(series.group(1));
      } else if (line.startsWith("# TYPE starling_")) {
        lines.add(line.substring(2));
      }
    }
    return lines;
  }

  private static List<String> json(String text, boolean values) throws IOException {
    List<String> lines = new ArrayList<>();
    try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), text)) {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        TokenStreamContext at = json.streamReadContext();
        if (token.isScalarValue()) {
          lines.add(path(at) + (values ? " = " + json.getString() : ": " + type(token)));
        } else if (token.isStructStart() && !values && !at.getParent().inRoot()) {
          lines.add(path(at.getParent()) + ": " + type(token));
        }
      }
    }
    return lines;
  }

  private static String path(TokenStreamContext at) {
    return at.inRoot() ? "" : path(at.getParent()) + (at.inArray() ? "[]" : "." + at.currentName());
  }

  private static String type(JsonToken token) {
    return switch (token) {
      case START_OBJECT -> "object";
      case START_ARRAY -> "array";
      case VALUE_STRING -> "string";
      case VALUE_NUMBER_INT -> "integer";
      case VALUE_NUMBER_FLOAT -> "decimal";
      case VALUE_TRUE, VALUE_FALSE -> "boolean";
      default -> "null";
    };
  }

  private static @Nullable Object read(RecordComponent part, Record record) {
    try {
      // A later release may add a component whose record is not public.
      part.getAccessor().setAccessible(true);
      return part.getAccessor().invoke(record);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot read " + part, e);
    }
  }
}
