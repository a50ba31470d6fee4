package dev.starling.speaker.serve.log;

import dev.starling.core.json.JsonWriter;
import java.io.IOException;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Writes plain Java values as JSON. */
public final class JsonValues {
  private static final JsonWriter WRITER = new JsonWriter(JsonValues::plain);

  private JsonValues() {}

  /** Writes a value that has no JSON type as its {@code toString}. */
  public static void write(JsonGenerator json, @Nullable Object value) throws IOException {
    WRITER.write(json, value);
  }

  private static Object plain(Object value) {
    return value instanceof Iterable<?> items
        ? StreamSupport.stream(items.spliterator(), false).toList()
        : value.toString();
  }
}
