package dev.starling.core.json;

import org.jspecify.annotations.Nullable;

/**
 * A component for which {@link RecordMapper} tells a field of the wrong JSON type from a missing
 * one. If a pool's list of namespaces read as missing, for example, the pool would be open to all
 * of them.
 *
 * @param value null if the field is missing, is JSON's null, or is malformed
 * @param malformed whether the field has the wrong type
 */
public record Checked<T>(@Nullable T value, boolean malformed) {
  public T orElse(T otherwise) {
    return value == null ? otherwise : value;
  }
}
