package dev.starling.kube.client.json;

import dev.starling.core.json.JsonValue;
import dev.starling.core.json.RecordMapper;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Feeds the {@link RecordMapper} with an object of the API server while it streams in. A reader
 * therefore declares the fields that it needs as a record, and walks no tokens.
 *
 * <p>All other fields are skipped as they stream past. Most of an object is of no use to a speaker,
 * such as its {@code managedFields}, and a tree of it could take much of the 64 MiB heap.
 *
 * <p>A scalar is a string, a boolean, an int or a long, and is never converted to another of them.
 * A binder is immutable, and as thread-safe as the readers it is given.
 */
public final class Binder<T extends Record> {
  /** A list keeps an odd entry: a selector that lost a requirement would select more objects. */
  private static final RecordMapper MAPPER =
      new RecordMapper(RecordMapper.OddEntry.EMPTY_RECORD, Map.of(), /* others= */ null);

  private final Class<T> root;
  private final Map<Class<?>, JsonStream.Element<?>> readers;

  private Binder(Class<T> root, Map<Class<?>, JsonStream.Element<?>> readers) {
    this.root = root;
    this.readers = readers;
  }

  /** Returns a binder for a record and the records in it, which may all be private. */
  public static <T extends Record> Binder<T> of(Class<T> type) {
    return new Binder<>(type, Map.of());
  }

  /** Returns a binder that reads each value of {@code type} with {@code reader}, at any depth. */
  public <V> Binder<T> with(Class<V> type, JsonStream.Element<? extends V> reader) {
    Map<Class<?>, JsonStream.Element<?>> more = new HashMap<>(readers);
    more.put(type, reader);
    return new Binder<>(root, more);
  }

  /** Returns a binder whose maps have only the strings under the wanted keys. */
  public Binder<T> withKeys(Predicate<String> wanted) {
    return with(SortedMap.class, json -> JsonStream.map(json, wanted));
  }

  /**
   * Reads the value at the parser's current token, and leaves the parser on its last token. A value
   * that is no object has all fields missing.
   *
   * @throws IOException if the input is truncated or is not JSON
   */
  public T read(JsonParser json) throws IOException {
    return MAPPER.read(new Streamed(json, readers), root);
  }

  /** The value at the parser's current token. */
  private record Streamed(JsonParser json, Map<Class<?>, JsonStream.Element<?>> readers)
      implements JsonValue {
    @Override
    public boolean isNull() {
      return json.hasToken(JsonToken.VALUE_NULL);
    }

    @Override
    public boolean isArray() {
      return json.hasToken(JsonToken.START_ARRAY);
    }

    @Override
    public boolean isObject() {
      return json.hasToken(JsonToken.START_OBJECT);
    }

    @Override
    public void forEachElement(ElementVisitor visitor) throws IOException {
      while (json.nextToken() != JsonToken.END_ARRAY) {
        if (json.currentToken() == null) {
          throw new IOException("unterminated JSON array");
        }
        visitor.visit(this);
        JsonStream.skip(json);
      }
    }

    @Override
    public void forEachField(FieldVisitor visitor) throws IOException {
      JsonStream.object(json, (name, _) -> visitor.visit(name, this));
    }

    @Override
    public boolean hasOwnWayToRead(Class<?> type) {
      return readers.containsKey(type);
    }

    @Override
    public @Nullable Object as(Class<?> type) throws IOException {
      JsonStream.Element<?> reader = readers.get(type);
      if (reader != null) {
        return reader.read(json);
      } else if (type == String.class) {
        return JsonStream.text(json);
      } else if (type == boolean.class || type == Boolean.class) {
        return JsonStream.truth(json);
      } else if (type == int.class || type == Integer.class) {
        Long number = number(json);
        return number != null && number == number.intValue() ? number.intValue() : null;
      } else if (type == long.class || type == Long.class) {
        return number(json);
      }
      throw new IllegalArgumentException("cannot bind JSON to " + type);
    }
  }

  /** An integer of more than 64 bits becomes the nearest long. */
  private static @Nullable Long number(JsonParser json) {
    if (!json.hasToken(JsonToken.VALUE_NUMBER_INT)) {
      return null;
    }
    boolean tooLarge = json.getNumberType() == JsonParser.NumberType.BIG_INTEGER;
    return tooLarge ? (long) json.getDoubleValue() : json.getLongValue();
  }
}
