package dev.starling.status.json;

import dev.starling.core.health.PrivateText;
import dev.starling.core.json.JsonValue;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A part of what {@link Json#parse} has returned. A speaker of another release may have written it
 * with another type, so any value serves as a string, and any number as another.
 */
record ParsedValue(@Nullable Object value) implements JsonValue {
  @Override
  public boolean isNull() {
    return value == null;
  }

  @Override
  public boolean isArray() {
    return value instanceof List;
  }

  @Override
  public boolean isObject() {
    return value instanceof Map;
  }

  @Override
  public void forEachElement(ElementVisitor visitor) throws IOException {
    if (value instanceof List<?> elements) {
      for (Object element : elements) {
        visitor.visit(new ParsedValue(element));
      }
    }
  }

  @Override
  public void forEachField(FieldVisitor visitor) throws IOException {
    if (value instanceof Map<?, ?> object) {
      for (Map.Entry<?, ?> field : object.entrySet()) {
        visitor.visit(String.valueOf(field.getKey()), new ParsedValue(field.getValue()));
      }
    }
  }

  /** The {@link FeatureFields} of this process have records where parsed ones have maps. */
  @Override
  public boolean hasOwnWayToRead(Class<?> type) {
    return type == PrivateText.class || value instanceof Record;
  }

  @Override
  public @Nullable Object as(Class<?> type) {
    if (value == null) {
      return null;
    } else if (type == String.class) {
      return value.toString();
    } else if (type == PrivateText.class) {
      return PrivateText.plain(value.toString());
    } else if (type.isInstance(value) || (type == boolean.class && value instanceof Boolean)) {
      return value;
    }
    return value instanceof Number number ? convert(number, type) : null;
  }

  private static @Nullable Object convert(Number number, Class<?> type) {
    if (type == long.class || type == Long.class) {
      return number.longValue();
    } else if (type == int.class || type == Integer.class) {
      return Math.clamp(number.longValue(), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }
    return type == double.class || type == Double.class ? number.doubleValue() : null;
  }

  @Override
  public @Nullable Map<?, ?> parsedObject() {
    return value instanceof Map<?, ?> object ? object : null;
  }
}
