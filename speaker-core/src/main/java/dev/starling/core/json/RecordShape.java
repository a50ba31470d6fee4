package dev.starling.core.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON fields of one record class. Reflection finds them once, and not for each object of a
 * list.
 */
public final class RecordShape {
  private static final ClassValue<RecordShape> SHAPES =
      new ClassValue<>() {
        @Override
        protected RecordShape computeValue(Class<?> type) {
          return new RecordShape(type);
        }
      };

  private final List<Field> fields;
  private final List<ValueType> types = new ArrayList<>();
  private final Map<String, Field> readable = new HashMap<>();
  private final Constructor<?> constructor;

  /**
   * One component, with what its {@link JsonField} annotations say.
   *
   * @param index its place among the constructor's arguments
   */
  public record Field(
      int index,
      String name,
      Method accessor,
      String after,
      int limit,
      boolean nullable,
      boolean inline,
      boolean ignored,
      boolean omitNull,
      boolean omitEmpty) {

    private static Field of(int index, RecordComponent component) {
      JsonField.Name name = component.getAnnotation(JsonField.Name.class);
      JsonField.Limit limit = component.getAnnotation(JsonField.Limit.class);
      JsonField.After after = component.getAnnotation(JsonField.After.class);
      component.getAccessor().setAccessible(true);
      return new Field(
          index,
          name == null ? component.getName() : name.value(),
          component.getAccessor(),
          after == null ? "" : after.value(),
          limit == null ? 0 : limit.value(),
          component.getAnnotatedType().isAnnotationPresent(Nullable.class),
          component.isAnnotationPresent(JsonField.Inline.class),
          component.isAnnotationPresent(JsonField.Ignore.class),
          component.isAnnotationPresent(JsonField.OmitNull.class),
          component.isAnnotationPresent(JsonField.OmitEmpty.class));
    }

    public Class<?> type() {
      return accessor.getReturnType();
    }

    /** Returns the value to write. */
    public @Nullable Object valueIn(Record record) {
      try {
        Object value = accessor.invoke(record);
        return limit > 0 && value instanceof List<?> list
            ? list.subList(0, Math.min(limit, list.size()))
            : value;
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot call " + accessor, e);
      }
    }
  }

  private RecordShape(Class<?> type) {
    if (!type.isRecord()) {
      throw new IllegalArgumentException("cannot bind JSON to " + type);
    }
    List<Field> all = new ArrayList<>();
    for (RecordComponent component : type.getRecordComponents()) {
      Field field = Field.of(all.size(), component);
      all.add(field);
      types.add(ValueType.of(component.getGenericType()));
      if (!field.inline && !field.ignored) {
        readable.put(field.name, field);
      }
    }
    fields = List.copyOf(all);
    try {
      constructor =
          type.getDeclaredConstructor(all.stream().map(Field::type).toArray(Class<?>[]::new));
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("every record has a canonical constructor", e);
    }
    constructor.setAccessible(true);
  }

  public static RecordShape of(Class<?> type) {
    return SHAPES.get(type);
  }

  /** Returns the components in their order. */
  public List<Field> fields() {
    return fields;
  }

  /** Returns the component that takes the JSON field of this name, or null. */
  @Nullable Field readerOf(String name) {
    return readable.get(name);
  }

  ValueType typeOf(Field field) {
    return types.get(field.index);
  }

  /** Whether the object has a value for any component, also for one of an inlined record. */
  boolean isIn(Map<?, ?> object) {
    return readable.keySet().stream().anyMatch(name -> object.get(name) != null)
        || fields.stream().anyMatch(field -> field.inline && of(field.type()).isIn(object));
  }

  Object create(@Nullable Object[] values) {
    try {
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot call " + constructor, e);
    }
  }
}
