package dev.starling.status.json;

import dev.starling.core.health.PrivateText;
import dev.starling.core.json.JsonFaults;
import dev.starling.core.json.JsonReader;
import dev.starling.core.json.JsonWriter;
import dev.starling.core.json.RecordMapper;
import dev.starling.core.json.RecordShape;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultPrettyPrinter;

/**
 * Maps records to JSON objects and back. A component is a field of the same name, in the same
 * order. Its type is a string, boolean, int, long, double, record, list, sorted set of strings, map
 * with string keys, or {@code Object} for a value that passes through as {@link #parse} returns it.
 * A {@link PrivateText} is written as its summary. A component of the type {@link FeatureFields}
 * stands for the fields of the optional features.
 *
 * <p>An older or newer speaker may have written the input. The {@link RecordMapper} that reads it
 * therefore ignores unknown fields, and tolerates absent ones and those of another type.
 */
public final class Json {

  // A response that breaks off must not look whole, so the generator closes no bracket by itself.
  private static final JsonFactory FACTORY =
      JsonFactory.builderWithJackson2Defaults()
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
          .build();

  // The factory's own limit refuses a deep nesting.
  private static final JsonReader READER =
      new JsonReader(Integer.MAX_VALUE, JsonParser::currentName, Json::leaf);
  private static final RecordMapper MAPPER =
      new RecordMapper(
          RecordMapper.OddEntry.OMITTED,
          Map.of(PrivateText.class, PrivateText.NONE, FeatureFields.class, FeatureFields.NONE),
          new FeatureFields.Reader());
  private static final JsonWriter WRITER = new JsonWriter(Json::plain);
  private static final JsonWriter REVEALING =
      new JsonWriter(value -> value instanceof PrivateText text ? text.reveal() : plain(value));

  private static final class Indenting extends ObjectWriteContext.Base {
    @Override
    public PrettyPrinter getPrettyPrinter() {
      return new DefaultPrettyPrinter();
    }
  }

  private Json() {}

  /** Writes {@code value} in UTF-8 on one line without a line end, and leaves {@code out} open. */
  public static void write(Object value, OutputStream out) throws IOException {
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      WRITER.write(json, value);
    } catch (JacksonException e) {
      throw JsonFaults.checked(e);
    }
  }

  private static Object plain(Object value) {
    return switch (value) {
      case Record record -> fields(record);
      case Number number -> number.longValue();
      default -> value.toString();
    };
  }

  /** Returns the fields that {@code record} is written with, in a new map. */
  public static Map<String, @Nullable Object> fields(Record record) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    putFields(record, List.of(), fields);
    return fields;
  }

  /** {@code outer} are the features' fields of the record into which this one is inlined. */
  private static void putFields(
      Record record, List<FeatureFields.Entry> outer, Map<String, @Nullable Object> fields) {
    RecordShape shape = RecordShape.of(record.getClass());
    List<FeatureFields.Entry> own = featuresIn(record, shape).entries();
    List<FeatureFields.Entry> added = own.isEmpty() ? outer : own;
    for (RecordShape.Field field : shape.fields()) {
      Object value = field.valueIn(record);
      if (field.inline() && value instanceof Record part) {
        putFields(part, added, fields);
      } else if (!omits(field, value)) {
        fields.put(field.name(), value);
      }
      for (FeatureFields.Entry each : added) {
        if (each.after().equals(field.name())) {
          fields.put(each.name(), each.value());
        }
      }
    }
    // A field that has its place already keeps it.
    own.forEach(each -> fields.put(each.name(), each.value()));
  }

  private static FeatureFields featuresIn(Record record, RecordShape shape) {
    for (RecordShape.Field field : shape.fields()) {
      if (field.type() == FeatureFields.class
          && field.valueIn(record) instanceof FeatureFields added) {
        return added;
      }
    }
    return FeatureFields.NONE;
  }

  /** Whether the component has no field of its own name with this value. */
  static boolean omits(RecordShape.Field field, @Nullable Object value) {
    if (value == null) {
      return field.ignored() || field.inline() || field.omitNull() || field.omitEmpty();
    }
    return field.ignored()
        || value instanceof FeatureFields
        || (field.omitEmpty() && MAPPER.emptyValue(field.type()).equals(value));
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

  /** Like {@link #text}, with the whole of each {@link PrivateText}. */
  public static String reveal(Object value) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      REVEALING.write(json, value);
    } catch (JacksonException e) {
      throw JsonFaults.checked(e);
    }
    return out.toString(StandardCharsets.UTF_8);
  }

  /** Returns {@code value} on indented lines, for people. */
  public static String indented(@Nullable Object value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator json = FACTORY.createGenerator(new Indenting(), out)) {
      WRITER.write(json, value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toString(StandardCharsets.UTF_8);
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
    try {
      return MAPPER.read(new ParsedValue(parsed), type);
    } catch (IOException e) {
      throw new IllegalStateException("parsed JSON needs no I/O", e);
    }
  }

  /** Returns the record that an object without fields gives. */
  public static <T extends Record> T empty(Class<T> type) {
    return convert(null, type);
  }

  /** Reads JSON with all its fields, as ordered maps, lists, strings, longs, doubles and flags. */
  public static @Nullable Object parse(byte[] json) throws IOException {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json)) {
      parser.nextToken();
      return READER.read(parser);
    } catch (JacksonException e) {
      throw JsonFaults.checked(e);
    }
  }

  private static Object leaf(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case VALUE_STRING -> parser.getString();
      case VALUE_NUMBER_INT -> parser.getLongValue();
      case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> JsonReader.NULL;
      case null, default -> throw new IOException("not JSON");
    };
  }
}
