package dev.starling.core.json;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads a JSON object into a record. Each component takes the field of the same name, and all other
 * fields are skipped. The objects of Kubernetes and the status of a speaker are both read this way.
 *
 * <p>A field of the wrong JSON type reads as missing. The input comes from another release or from
 * any user of the cluster, and one odd field must not cost the reader all the others. Where a
 * missing field is the less safe meaning, the component is a {@link Checked}.
 *
 * <ul>
 *   <li>A component is a record, a list, a sorted set, a map with string keys, a {@code Checked},
 *       or of a type that the {@link JsonValue} reads, such as a string or a number.
 *   <li>For a missing field, a {@code Nullable} component is null. Any other is empty, false or
 *       zero, and a record has all of its own fields missing.
 *   <li>A list or a map omits a value of the wrong type; but see {@link OddEntry}.
 * </ul>
 *
 * <p>{@code BinderTest} and {@code JsonTest} show each rule. Thread-safe.
 */
public final class RecordMapper {
  /** What a list of records does with an entry that is no object. */
  public enum OddEntry {
    OMITTED,
    EMPTY_RECORD
  }

  /** A component that takes all fields of a parsed object for which no other component exists. */
  public interface OtherFields {
    /** Returns the component's class. */
    Class<?> type();

    /** Returns the component's value. {@code known} names the fields that it must leave out. */
    Object read(Map<?, ?> object, Set<String> known);
  }

  private static final Map<Class<?>, Object> EMPTY =
      Map.ofEntries(
          Map.entry(String.class, ""),
          Map.entry(boolean.class, false),
          Map.entry(Boolean.class, false),
          Map.entry(int.class, 0),
          Map.entry(Integer.class, 0),
          Map.entry(long.class, 0L),
          Map.entry(Long.class, 0L),
          Map.entry(double.class, 0.0),
          Map.entry(Double.class, 0.0),
          Map.entry(List.class, List.of()),
          Map.entry(Collection.class, List.of()),
          Map.entry(SortedSet.class, Collections.emptySortedSet()),
          Map.entry(SortedMap.class, Collections.emptySortedMap()),
          Map.entry(Map.class, Map.of()),
          Map.entry(Object.class, Map.of()));

  private final OddEntry oddEntry;
  private final @Nullable OtherFields others;

  private final Map<Class<?>, Object> emptyValues = new HashMap<>(EMPTY);

  private final ClassValue<RecordReader> readers =
      new ClassValue<>() {
        @Override
        protected RecordReader computeValue(Class<?> type) {
          return new RecordReader(RecordShape.of(type));
        }
      };

  /**
   * Creates a mapper for one kind of input.
   *
   * @param ownEmptyValues for each further type of component, its value for a missing field
   */
  public RecordMapper(
      OddEntry oddEntry, Map<Class<?>, Object> ownEmptyValues, @Nullable OtherFields others) {
    this.oddEntry = oddEntry;
    this.others = others;
    emptyValues.putAll(ownEmptyValues);
  }

  /**
   * Reads a record, which may be private. A value that is no object has all fields missing.
   *
   * @throws IOException if a stream is truncated or is not JSON
   */
  public <T extends Record> T read(JsonValue json, Class<T> type) throws IOException {
    return type.cast(readers.get(type).read(json));
  }

  /** Returns what a component of this type gets for a missing field, unless it is nullable. */
  public Object emptyValue(Class<?> type) {
    Object empty = emptyValues.get(type);
    if (empty != null) {
      return empty;
    }
    RecordReader reader = readers.get(type);
    return reader.shape.create(reader.missing);
  }

  /** Reads the records of one class. */
  private final class RecordReader {
    private final RecordShape shape;

    /** The components' values for missing fields. All records share them, so they are immutable. */
    private final @Nullable Object[] missing;

    /** The components that need a second pass over the object, which a stream does not allow. */
    private final List<RecordShape.Field> late = new ArrayList<>();

    /** The names of the record's fields, with those of its inlined records. */
    private final Set<String> names = new HashSet<>();

    RecordReader(RecordShape shape) {
      this.shape = shape;
      missing = new Object[shape.fields().size()];
      for (RecordShape.Field field : shape.fields()) {
        missing[field.index()] = field.nullable() ? null : emptyValue(field.type());
        if (field.inline()) {
          late.add(field);
          names.addAll(readers.get(field.type()).names);
        } else if (others != null && field.type() == others.type()) {
          late.add(field);
        } else {
          names.add(field.name());
        }
      }
    }

    Object read(JsonValue json) throws IOException {
      return read(json, names);
    }

    /** {@code known} are the names of the outermost record, if this one is inlined. */
    private Object read(JsonValue json, Set<String> known) throws IOException {
      @Nullable Object[] values = missing.clone();
      json.forEachField(
          (name, content) -> {
            RecordShape.Field field = shape.readerOf(name);
            Object value = field == null ? null : value(content, shape.typeOf(field));
            if (field != null && value != null) {
              values[field.index()] = value;
            }
          });
      Map<?, ?> object = json.parsedObject();
      if (object != null) {
        for (RecordShape.Field field : late) {
          if (field.inline()) {
            RecordReader part = readers.get(field.type());
            boolean absent = field.nullable() && !part.shape.isIn(object);
            values[field.index()] = absent ? null : part.read(json, known);
          } else if (others != null) {
            values[field.index()] = others.read(object, known);
          }
        }
      }
      return shape.create(values);
    }
  }

  /** Returns null for a value of the wrong type. */
  private @Nullable Object value(JsonValue json, ValueType type) throws IOException {
    Class<?> raw = type.raw();
    if (type.kind() != ValueType.Kind.SCALAR && json.hasOwnWayToRead(raw)) {
      return json.as(raw);
    }
    return switch (type.kind()) {
      case SCALAR -> json.as(raw);
      case RECORD -> json.isObject() ? readers.get(raw).read(json) : null;
      case MAP -> json.isObject() ? map(json, type.element(), raw == SortedMap.class) : null;
      case COLLECTION -> {
        List<Object> list = json.isArray() ? list(json, type.element()) : null;
        yield list != null && raw == SortedSet.class ? new TreeSet<>(list) : list;
      }
      case CHECKED -> {
        boolean isNull = json.isNull();
        Object value = value(json, type.element());
        yield new Checked<>(value, value == null && !isNull);
      }
    };
  }

  private List<Object> list(JsonValue json, ValueType type) throws IOException {
    List<Object> list = new ArrayList<>();
    json.forEachElement(
        element -> {
          Object value = value(element, type);
          if (value != null) {
            list.add(value);
          } else if (oddEntry == OddEntry.EMPTY_RECORD && type.kind() == ValueType.Kind.RECORD) {
            list.add(emptyValue(type.raw()));
          }
        });
    return List.copyOf(list);
  }

  private Map<?, ?> map(JsonValue json, ValueType type, boolean sorted) throws IOException {
    Map<String, Object> map = sorted ? new TreeMap<>() : new LinkedHashMap<>();
    json.forEachField(
        (name, content) -> {
          Object value = value(content, type);
          if (value != null) {
            map.put(name, value);
          }
        });
    if (sorted) {
      return map;
    }
    // Sharing the parsed map saves a copy for each of thousands of IPs.
    Map<?, ?> parsed = json.parsedObject();
    return Collections.unmodifiableMap(parsed != null && map.equals(parsed) ? parsed : map);
  }
}
