package dev.starling.core.json;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One JSON value, as {@link RecordMapper} reads it: from a parser while it streams past, or from
 * JSON that is parsed already. The implementation decides how strictly a scalar must fit its type.
 */
public interface JsonValue {
  /** Gets one element of an array. It need not read it. */
  @FunctionalInterface
  interface ElementVisitor {
    void visit(JsonValue element) throws IOException;
  }

  /** Gets one field of an object. It need not read it. */
  @FunctionalInterface
  interface FieldVisitor {
    void visit(String name, JsonValue value) throws IOException;
  }

  boolean isNull();

  boolean isArray();

  boolean isObject();

  /** Visits the elements of a value that {@link #isArray}. */
  void forEachElement(ElementVisitor visitor) throws IOException;

  /** Visits the fields; a value that is no object has none. */
  void forEachField(FieldVisitor visitor) throws IOException;

  /** Whether {@link #as} reads this type, although it is a record, a collection or a map. */
  boolean hasOwnWayToRead(Class<?> type);

  /** Returns the value as a scalar or another type of its own; null if it does not fit. */
  @Nullable Object as(Class<?> type) throws IOException;

  /** Returns the fields of an object that is parsed already; null in a stream. */
  default @Nullable Map<?, ?> parsedObject() {
    return null;
  }
}
