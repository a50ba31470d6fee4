package dev.starling.speaker.status.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps records to JSON objects and back. A component is a field of the same name, in the same
 * order. Its type is a string, boolean, int, long, double, record, list, sorted set of strings, map
 * with string keys, or {@code Object} for a value that passes through as {@link #parse} returns it.
 *
 * <p>An older or newer speaker may have written the input. Reading therefore ignores unknown
 * fields. A field that is absent or has another type becomes null if its component is {@code
 * Nullable}, and otherwise empty, false or zero. Lists and maps drop such elements.
 */
public final class Json {

  // A response that breaks off must not look whole, so the generator closes no bracket by itself.
  private static final JsonFactory FACTORY =
      new JsonFactory()
          .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
          .disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);

  /** Omits the field if the component is null. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface OmitNull {}

  /** Omits the field if the component is null, false, or an empty string, list or map. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface OmitEmpty {}

  /**
   * Puts the fields of a record into the enclosing object. A {@code Nullable} record is read as
   * null if none of its fields is there.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Inline {}

  /** Never writes the component, and reads it as absent. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Ignore {}

  /** Writes only the first elements of a list. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Limit {
    int value();
  }

  /** Names a field whose name is no Java identifier. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Name {
    String value();
  }

  private Json() {}

  /** Returns a generator that leaves {@code out} open. */
  public static JsonGenerator generator(OutputStream out) throws IOException {
    return FACTORY.createGenerator(out);
  }

  /** Writes {@code value} in UTF-8 on one line without a line end, and leaves {@code out} open. */
  public static void write(Object value, OutputStream out) throws IOException {
    try (JsonGenerator json = generator(out)) {
      write(json, value);
    }
  }

  /** Writes {@code value} as a part of a larger document. */
  public static void write(JsonGenerator json, @Nullable Object value) throws IOException {
    switch (value) {
      case null -> json.writeNull();
      case String text -> json.writeString(text);
      case Boolean flag -> json.writeBoolean(flag);
      case Double number -> json.writeNumber(number);
      case Number number -> json.writeNumber(number.longValue());
      case Record record -> {
        json.writeStartObject();
        writeFields(json, record);
        json.writeEndObject();
      }
      case Collection<?> items -> {
        json.writeStartArray();
        for (Object item : items) {
          write(json, item);
        }
        json.writeEndArray();
      }
      case Map<?, ?> fields -> {
        json.writeStartObject();
        for (Map.Entry<?, ?> field : fields.entrySet()) {
          json.writeFieldName(String.valueOf(field.getKey()));
          write(json, field.getValue());
        }
        json.writeEndObject();
      }
      default -> json.writeString(value.toString());
    }
  }

  private static void writeFields(JsonGenerator json, Record record) throws IOException {
    for (RecordType.Field field : RecordType.of(record.getClass()).fields()) {
      Object value = field.valueIn(record);
      if (field.inline() && value instanceof Record part) {
        writeFields(json, part);
      } else if (!field.omits(value)) {
        json.writeFieldName(field.name());
        write(json, value);
      }
    }
  }

  /** Returns the fields that {@code record} is written with, in a new map. */
  public static Map<String, @Nullable Object> fields(Record record) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (RecordType.Field field : RecordType.of(record.getClass()).fields()) {
      Object value = field.valueIn(record);
      if (field.inline() && value instanceof Record part) {
        fields.putAll(fields(part));
      } else if (!field.omits(value)) {
        fields.put(field.name(), value);
      }
    }
    return fields;
  }

  /** Returns what {@link #write} writes. */
  public static byte[] bytes(Object value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      write(value, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  /** Returns {@link #bytes} as text. */
  public static String text(Object value) {
    return new String(bytes(value), StandardCharsets.UTF_8);
  }

  /**
   * Reads one object. Any other JSON value gives the {@link #empty} record.
   *
   * @throws IOException if the input is not JSON
   */
  public static <T extends Record> T read(byte[] json, Class<T> type) throws IOException {
    return convert(parse(json), type);
  }

  /** Reads a record from the result of {@link #parse}, or from a part of it. */
  public static <T extends Record> T convert(@Nullable Object parsed, Class<T> type) {
    return type.cast(RecordType.of(type).read(parsed instanceof Map<?, ?> map ? map : Map.of()));
  }

  /** Returns the record that an object without fields gives. */
  public static <T extends Record> T empty(Class<T> type) {
    return convert(null, type);
  }

  /** Reads JSON with all its fields, as ordered maps, lists, strings, longs, doubles and flags. */
  public static @Nullable Object parse(byte[] json) throws IOException {
    try (JsonParser parser = FACTORY.createParser(json)) {
      parser.nextToken();
      return value(parser);
    }
  }

  private static @Nullable Object value(JsonParser parser) throws IOException {
    JsonToken token = parser.currentToken();
    return switch (token == null ? JsonToken.NOT_AVAILABLE : token) {
      case START_OBJECT -> {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
          String name = parser.currentName();
          parser.nextToken();
          fields.put(name, value(parser));
        }
        yield fields;
      }
      case START_ARRAY -> {
        List<@Nullable Object> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          items.add(value(parser));
        }
        yield items;
      }
      case VALUE_STRING -> parser.getText();
      case VALUE_NUMBER_INT -> parser.getLongValue();
      case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      default -> throw new IOException("not JSON");
    };
  }
}
