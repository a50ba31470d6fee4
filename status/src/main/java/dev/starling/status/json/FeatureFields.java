package dev.starling.status.json;

import dev.starling.core.json.JsonField;
import dev.starling.core.json.RecordMapper;
import dev.starling.core.json.RecordShape;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The fields that optional features add to the JSON object of a shared record. The shared record
 * has one component of this type, and so names no feature. A feature declares its fields as a
 * record of its own, and {@link Json} writes that record's components among those of the shared
 * one, each where its {@link JsonField.After} says.
 *
 * <p>A reader does not know which features the writer has. It keeps every field that the shared
 * record lacks, and {@link #get} makes a feature's record of them when that feature asks.
 * Immutable.
 */
public final class FeatureFields {
  /** No feature has added a field. */
  public static final FeatureFields NONE = new FeatureFields(List.of(), Map.of());

  /** One field. {@code after} names a field of the shared record; empty for the object's end. */
  record Entry(String after, String name, @Nullable Object value) {}

  private final List<Entry> entries;

  /** The records that were added, and those that {@link #get} has made. */
  private final Map<Class<?>, Record> records;

  private FeatureFields(List<Entry> entries, Map<Class<?>, Record> records) {
    this.entries = entries;
    this.records = new ConcurrentHashMap<>(records);
  }

  /** Asks each feature for its record, in order. A feature that has none returns null. */
  public static <F> FeatureFields of(List<F> features, Function<F, @Nullable Record> fieldsOf) {
    FeatureFields all = NONE;
    for (F feature : features) {
      all = all.with(fieldsOf.apply(feature));
    }
    return all;
  }

  /** Keeps the fields of a parsed object that are not {@code known}, each in its place. */
  static final class Reader implements RecordMapper.OtherFields {
    @Override
    public Class<?> type() {
      return FeatureFields.class;
    }

    @Override
    public FeatureFields read(Map<?, ?> object, Set<String> known) {
      List<Entry> entries = new ArrayList<>();
      String after = "";
      for (Map.Entry<?, ?> field : object.entrySet()) {
        String name = String.valueOf(field.getKey());
        if (known.contains(name)) {
          after = name;
        } else {
          entries.add(new Entry(after, name, field.getValue()));
        }
      }
      return entries.isEmpty() ? NONE : new FeatureFields(entries, Map.of());
    }
  }

  /** Returns a copy that also has the components of {@code record}, unless that is null. */
  public FeatureFields with(@Nullable Record record) {
    if (record == null) {
      return this;
    }
    List<Entry> more = new ArrayList<>(entries);
    for (RecordShape.Field field : RecordShape.of(record.getClass()).fields()) {
      Object value = field.valueIn(record);
      if (!Json.omits(field, value)) {
        more.add(new Entry(field.after(), field.name(), value));
      }
    }
    FeatureFields copy = new FeatureFields(more, records);
    copy.records.put(record.getClass(), record);
    return copy;
  }

  /** Returns a feature's record. Absent fields are null or empty in it, as in any that is read. */
  public <T extends Record> T get(Class<T> type) {
    return type.cast(records.computeIfAbsent(type, _ -> Json.convert(byName(), type)));
  }

  List<Entry> entries() {
    return entries;
  }

  private Map<String, @Nullable Object> byName() {
    Map<String, @Nullable Object> byName = new LinkedHashMap<>();
    entries.forEach(it -> byName.put(it.name(), it.value()));
    return byName;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FeatureFields that && byName().equals(that.byName());
  }

  @Override
  public int hashCode() {
    return byName().hashCode();
  }

  @Override
  public String toString() {
    return byName().toString();
  }
}
