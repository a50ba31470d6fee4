package dev.starling.kube.client.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What {@link Binder} knows of one record class: its components by name, their values for a missing
 * field, and its constructor. Reflection finds these once, and not for each object of a list.
 */
final class RecordShape {
  private static final ClassValue<RecordShape> SHAPES =
      new ClassValue<>() {
        @Override
        protected RecordShape computeValue(Class<?> type) {
          return new RecordShape(type);
        }
      };

  private final Map<String, Component> components = new HashMap<>();
  private final @Nullable Object[] missing;
  private final Constructor<?> constructor;

  /** One component, and its place among the constructor's arguments. */
  record Component(int index, Type type) {}

  private RecordShape(Class<?> type) {
    if (!type.isRecord()) {
      throw new IllegalArgumentException("cannot bind JSON to " + type);
    }
    RecordComponent[] all = type.getRecordComponents();
    Class<?>[] types = new Class<?>[all.length];
    missing = new Object[all.length];
    for (int i = 0; i < all.length; i++) {
      types[i] = all[i].getType();
      components.put(all[i].getName(), new Component(i, all[i].getGenericType()));
      boolean nullable = all[i].getAnnotatedType().isAnnotationPresent(Nullable.class);
      missing[i] = nullable ? null : emptyValue(types[i]);
    }
    try {
      constructor = type.getDeclaredConstructor(types);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("every record has a canonical constructor", e);
    }
    constructor.setAccessible(true);
  }

  static RecordShape of(Class<?> type) {
    return SHAPES.get(type);
  }

  static Class<?> classOf(Type type) {
    return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
  }

  /** All records with a missing field share its value, so that value is immutable. */
  private static Object emptyValue(Class<?> type) {
    if (type == String.class) {
      return "";
    } else if (type == boolean.class) {
      return false;
    } else if (type == int.class) {
      return 0;
    } else if (type == long.class) {
      return 0L;
    } else if (type == List.class) {
      return List.of();
    } else if (type == SortedMap.class) {
      return Collections.emptySortedMap();
    }
    return of(type).empty();
  }

  /** Returns null if the record has no component of that name. */
  @Nullable Component component(String name) {
    return components.get(name);
  }

  /** Returns a new array with the constructor's arguments for an object without fields. */
  @Nullable Object[] missingValues() {
    return missing.clone();
  }

  /** Returns the record for an object without fields. */
  Object empty() {
    return create(missing);
  }

  Object create(@Nullable Object[] values) {
    try {
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot call " + constructor, e);
    }
  }
}
