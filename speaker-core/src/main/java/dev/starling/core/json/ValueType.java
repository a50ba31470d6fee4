package dev.starling.core.json;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The type of a component, taken apart once. Reflection for each value would slow down the reading
 * of a large list.
 *
 * @param content the type of the values in a container; otherwise null
 */
record ValueType(Kind kind, Class<?> raw, @Nullable ValueType content) {
  enum Kind {
    SCALAR,
    RECORD,
    CHECKED,
    COLLECTION,
    MAP
  }

  static ValueType of(Type type) {
    if (!(type instanceof ParameterizedType generic)) {
      Class<?> raw = type instanceof Class<?> plain ? plain : Object.class;
      return new ValueType(raw.isRecord() ? Kind.RECORD : Kind.SCALAR, raw, null);
    }
    Class<?> raw = (Class<?>) generic.getRawType();
    Type[] arguments = generic.getActualTypeArguments();
    Kind kind = Map.class.isAssignableFrom(raw) ? Kind.MAP : Kind.COLLECTION;
    return new ValueType(
        raw == Checked.class ? Kind.CHECKED : kind, raw, of(arguments[arguments.length - 1]));
  }

  /** Returns the {@link #content} of a container. */
  ValueType element() {
    return Objects.requireNonNull(content);
  }
}
