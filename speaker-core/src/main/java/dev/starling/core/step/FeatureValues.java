package dev.starling.core.step;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the optional features add to a shared record, such as the settings or a plan: at most one
 * value of each record class. The shared record carries the values without naming any feature, and
 * each feature finds its own by the class. Immutable.
 */
public final class FeatureValues {
  /** No feature has added anything. */
  public static final FeatureValues NONE = new FeatureValues(new TreeMap<>());

  private final SortedMap<String, Record> byClassName;

  private FeatureValues(SortedMap<String, Record> byClassName) {
    this.byClassName = byClassName;
  }

  /** Returns a copy with {@code value}, which replaces an earlier one of its class. */
  public FeatureValues with(Record value) {
    SortedMap<String, Record> changed = new TreeMap<>(byClassName);
    changed.put(value.getClass().getName(), value);
    return new FeatureValues(changed);
  }

  /** Returns the value of this class, or null if the feature has added none. */
  public <T extends Record> @Nullable T get(Class<T> type) {
    return type.cast(byClassName.get(type.getName()));
  }

  /** Returns the value of this class, or {@code absent} if the feature has added none. */
  public <T extends Record> T getOrDefault(Class<T> type, T absent) {
    return type.cast(byClassName.getOrDefault(type.getName(), absent));
  }

  /** Returns all values, in an order that is the same in every JVM. */
  public Collection<Record> all() {
    return Collections.unmodifiableCollection(byClassName.values());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FeatureValues that && byClassName.equals(that.byClassName);
  }

  @Override
  public int hashCode() {
    return byClassName.hashCode();
  }

  @Override
  public String toString() {
    return byClassName.values().toString();
  }
}
