package dev.starling.status.json;

import dev.starling.core.SpeakerStatus.MemberStatus;
import dev.starling.core.health.PrivateText;
import dev.starling.core.step.problems.Problem;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The JSON fields of one record class. It builds the record from parsed JSON.
 *
 * @param names the names of its fields, with those of its inlined records
 */
record RecordType(Constructor<?> constructor, List<Field> fields, Set<String> names) {

  /** These components count as {@link Json.OmitEmpty}: their module cannot see the annotation. */
  private static final Map<Class<?>, String> OMIT_EMPTY =
      Map.of(Problem.class, "ips", MemberStatus.class, "voteOnly");

  private static final ClassValue<RecordType> TYPES =
      new ClassValue<>() {
        @Override
        protected RecordType computeValue(Class<?> type) {
          return inspect(type);
        }
      };

  /** One component, with its annotations. */
  record Field(
      String name,
      Method accessor,
      String after,
      int limit,
      boolean nullable,
      boolean inline,
      boolean ignored,
      boolean omitNull,
      boolean omitEmpty) {

    static Field of(RecordComponent component) {
      Json.Name name = component.getAnnotation(Json.Name.class);
      Json.Limit limit = component.getAnnotation(Json.Limit.class);
      Json.After after = component.getAnnotation(Json.After.class);
      component.getAccessor().setAccessible(true);
      return new Field(
          name == null ? component.getName() : name.value(),
          component.getAccessor(),
          after == null ? "" : after.value(),
          limit == null ? 0 : limit.value(),
          component.getAnnotatedType().isAnnotationPresent(Nullable.class),
          component.isAnnotationPresent(Json.Inline.class),
          component.isAnnotationPresent(Json.Ignore.class),
          component.isAnnotationPresent(Json.OmitNull.class),
          component.isAnnotationPresent(Json.OmitEmpty.class)
              || component.getName().equals(OMIT_EMPTY.get(component.getDeclaringRecord())));
    }

    @Nullable Object valueIn(Record record) {
      try {
        Object value = accessor.invoke(record);
        return limit > 0 && value instanceof List<?> list
            ? list.subList(0, Math.min(limit, list.size()))
            : value;
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot call " + accessor, e);
      }
    }

    private boolean holdsFeatures() {
      return accessor.getReturnType() == FeatureFields.class;
    }

    /** Whether the component has no field of its own name with this value. */
    boolean omits(@Nullable Object value) {
      if (value == null) {
        return ignored || inline || omitNull || omitEmpty;
      }
      return ignored
          || holdsFeatures()
          || (omitEmpty && empty(accessor.getReturnType()).equals(value));
    }

    private boolean isIn(Map<?, ?> object) {
      return inline
          ? RecordType.of(accessor.getReturnType()).fields.stream().anyMatch(f -> f.isIn(object))
          : !ignored && object.get(name) != null;
    }

    private @Nullable Object read(Map<?, ?> object, Set<String> known) {
      if (holdsFeatures()) {
        return FeatureFields.read(object, known);
      }
      Object value = null;
      // An inlined record may have no fields but those of the features.
      if (isIn(object) || (inline && !nullable)) {
        value =
            inline
                ? RecordType.of(accessor.getReturnType()).read(object, known)
                : convert(object.get(name), accessor.getGenericReturnType());
      }
      return value != null || nullable ? value : empty(accessor.getReturnType());
    }
  }

  static RecordType of(Class<?> type) {
    return TYPES.get(type);
  }

  private static RecordType inspect(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    List<Class<?>> types = new ArrayList<>();
    for (RecordComponent component : type.getRecordComponents()) {
      fields.add(Field.of(component));
      types.add(component.getType());
    }
    try {
      Constructor<?> constructor = type.getDeclaredConstructor(types.toArray(new Class<?>[0]));
      constructor.setAccessible(true);
      return new RecordType(constructor, List.copyOf(fields), namesOf(fields));
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Set<String> namesOf(List<Field> fields) {
    Set<String> names = new HashSet<>();
    for (Field field : fields) {
      if (field.inline()) {
        names.addAll(of(field.accessor().getReturnType()).names);
      } else if (!field.holdsFeatures()) {
        names.add(field.name());
      }
    }
    return Set.copyOf(names);
  }

  /** Returns what the features have added to a record of this type. */
  FeatureFields featuresIn(Record record) {
    for (Field field : fields) {
      if (field.holdsFeatures() && field.valueIn(record) instanceof FeatureFields added) {
        return added;
      }
    }
    return FeatureFields.NONE;
  }

  Object read(Map<?, ?> object) {
    return read(object, names);
  }

  /** {@code known} are the names of the outermost record, if this one is inlined. */
  private Object read(Map<?, ?> object, Set<String> known) {
    @Nullable Object[] values = new Object[fields.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = fields.get(i).read(object, known);
    }
    try {
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot call " + constructor, e);
    }
  }

  /** Returns null if {@code value} does not fit {@code type}. */
  private static @Nullable Object convert(@Nullable Object value, Type type) {
    if (value == null) {
      return null;
    } else if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      if (arguments.length == 2) {
        return map(value, arguments[1]);
      }
      List<?> list = list(value, arguments[0]);
      return list != null && generic.getRawType() == SortedSet.class ? new TreeSet<>(list) : list;
    }
    Class<?> plain = (Class<?>) type;
    if (plain == String.class) {
      return value.toString();
    } else if (plain == PrivateText.class) {
      return PrivateText.plain(value.toString());
    } else if (plain.isInstance(value) || (plain == boolean.class && value instanceof Boolean)) {
      return value;
    } else if (value instanceof Number number) {
      return number(number, plain);
    }
    return plain.isRecord() && value instanceof Map<?, ?> object ? of(plain).read(object) : null;
  }

  private static @Nullable Object number(Number number, Class<?> type) {
    if (type == long.class || type == Long.class) {
      return number.longValue();
    } else if (type == int.class || type == Integer.class) {
      return Math.clamp(number.longValue(), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }
    return type == double.class || type == Double.class ? number.doubleValue() : null;
  }

  private static @Nullable List<?> list(Object value, Type element) {
    if (!(value instanceof List<?> items)) {
      return null;
    }
    List<Object> list = new ArrayList<>(items.size());
    for (Object item : items) {
      Object converted = convert(item, element);
      if (converted != null) {
        list.add(converted);
      }
    }
    return List.copyOf(list);
  }

  private static @Nullable Object map(Object value, Type element) {
    if (!(value instanceof Map<?, ?> object)) {
      return null;
    }
    Map<Object, Object> map = new LinkedHashMap<>();
    for (Map.Entry<?, ?> field : object.entrySet()) {
      Object converted = convert(field.getValue(), element);
      if (converted != null) {
        map.put(field.getKey(), converted);
      }
    }
    // Sharing the parsed map saves a copy for each of thousands of IPs.
    return Collections.unmodifiableMap(map.equals(object) ? object : map);
  }

  private static Object empty(Class<?> type) {
    if (type == String.class) {
      return "";
    } else if (type == PrivateText.class) {
      return PrivateText.NONE;
    } else if (type == boolean.class || type == Boolean.class) {
      return false;
    } else if (type == List.class || type == Collection.class) {
      return List.of();
    } else if (type == SortedSet.class) {
      return Collections.emptySortedSet();
    } else if (type == Map.class || type == Object.class) {
      return Map.of();
    } else if (type.isRecord()) {
      return of(type).read(Map.of());
    }
    return Objects.requireNonNull(number(0, type), type.getName());
  }
}
