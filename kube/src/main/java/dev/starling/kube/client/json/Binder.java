package dev.starling.kube.client.json;

import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Reads a JSON object from a stream into a record. Each component takes the field of the same name,
 * so a reader declares the fields that it needs, and walks no tokens.
 *
 * <p>All other fields are skipped as they stream past. Most of an object is of no use to a speaker,
 * such as its {@code managedFields}, and a tree of it could take much of the 64 MiB heap.
 *
 * <p>A field of the wrong JSON type reads as missing. All speakers read the same objects, so if one
 * such field failed the list, no speaker would learn of any other object of that kind. Where a
 * missing field is the less safe meaning, the component is a {@link Checked}.
 *
 * <ul>
 *   <li>A component is a string, a boolean, an int, a long, a record, a {@code List}, a {@code
 *       SortedMap} with string keys, a {@code Checked}, or of a type that {@link #with} names.
 *   <li>For a missing field, a {@code Nullable} component is null. Any other is empty, false or
 *       zero, and a record has all of its own fields missing.
 *   <li>A list or a map omits a value of the wrong type. Only a list of records keeps the entry, as
 *       an empty record: a selector that lost a requirement would select more objects.
 * </ul>
 *
 * <p>jackson-databind would refuse a wrong type, and its first use costs 0.4 s of CPU time. {@code
 * BinderTest} shows each rule. A binder is immutable, and as thread-safe as the readers it is
 * given.
 */
public final class Binder<T extends Record> {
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
    return root.cast(record(json, RecordShape.of(root)));
  }

  private Object record(JsonParser json, RecordShape shape) throws IOException {
    @Nullable Object[] values = shape.missingValues();
    JsonStream.object(
        json,
        (name, field) -> {
          RecordShape.Component component = shape.component(name);
          Object value = component == null ? null : value(field, component.type());
          if (component != null && value != null) {
            values[component.index()] = value;
          }
        });
    return shape.create(values);
  }

  /** Returns null for a value of the wrong type, and leaves it to the caller to skip. */
  private @Nullable Object value(JsonParser json, Type type) throws IOException {
    Class<?> raw = RecordShape.classOf(type);
    JsonStream.Element<?> reader = readers.get(raw);
    if (reader != null) {
      return reader.read(json);
    } else if (raw == String.class) {
      return JsonStream.text(json);
    } else if (raw == boolean.class || raw == Boolean.class) {
      return JsonStream.truth(json);
    } else if (raw == int.class || raw == Integer.class) {
      Long number = number(json);
      return number != null && number == number.intValue() ? number.intValue() : null;
    } else if (raw == long.class || raw == Long.class) {
      return number(json);
    } else if (raw == List.class) {
      return json.hasToken(JsonToken.START_ARRAY) ? list(json, contentOf(type)) : null;
    } else if (raw == Checked.class) {
      boolean isNull = json.hasToken(JsonToken.VALUE_NULL);
      Object value = value(json, contentOf(type));
      return new Checked<>(value, value == null && !isNull);
    } else if (!json.hasToken(JsonToken.START_OBJECT)) {
      return null;
    }
    return raw == SortedMap.class ? map(json, contentOf(type)) : record(json, RecordShape.of(raw));
  }

  /** An integer of more than 64 bits becomes the nearest long. */
  private static @Nullable Long number(JsonParser json) {
    if (!json.hasToken(JsonToken.VALUE_NUMBER_INT)) {
      return null;
    }
    boolean tooLarge = json.getNumberType() == JsonParser.NumberType.BIG_INTEGER;
    return tooLarge ? (long) json.getDoubleValue() : json.getLongValue();
  }

  private List<Object> list(JsonParser json, Type type) throws IOException {
    return JsonStream.list(
        json,
        element -> {
          Object value = value(element, type);
          return value == null && type instanceof Class<?> plain && plain.isRecord()
              ? RecordShape.of(plain).empty()
              : value;
        });
  }

  private SortedMap<String, Object> map(JsonParser json, Type type) throws IOException {
    SortedMap<String, Object> map = new TreeMap<>();
    JsonStream.object(
        json,
        (name, field) -> {
          Object value = value(field, type);
          if (value != null) {
            map.put(name, value);
          }
        });
    return map;
  }

  /** Returns the type of the values in a list, a map or a {@link Checked}. */
  private static Type contentOf(Type container) {
    Type[] arguments = ((ParameterizedType) container).getActualTypeArguments();
    return arguments[arguments.length - 1];
  }
}
