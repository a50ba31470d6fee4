package dev.starling.kube.model.bgp;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A custom resource of a {@link BgpKind}, or a password Secret, as it was written. The spec stays
 * untyped until {@code plan.bgp} converts it. A reader that dropped a bad or unknown field would
 * start a session without it, and nobody could tell the operator which field is at fault.
 *
 * @param created {@code metadata.creationTimestamp}, whose order as text is the order in time
 * @param spec a value is a String, Long, Boolean, List, Map or {@link #UNUSABLE}. Unknown fields
 *     are kept, so that an error can name them.
 */
public record BgpObject(String name, String uid, String created, SortedMap<String, Object> spec) {
  /** The oldest first. */
  public static final Comparator<BgpObject> BY_AGE =
      Comparator.comparing(BgpObject::created).thenComparing(BgpObject::name);

  /**
   * Stands for a value that no field accepts: a fraction, a huge number, a null in a list or a deep
   * nesting. It is a fraction itself, so that it reads back from the cache file unchanged.
   */
  public static final Double UNUSABLE = 0.5;

  /** In the spec of a Secret: its type. */
  public static final String SECRET_TYPE = "type";

  /** In the spec of a Secret: the entry {@code password}, decoded. */
  public static final String PASSWORD = "password";

  /** In the spec of a Secret: the entry that has this node's name, decoded. */
  public static final String NODE_PASSWORD = "nodePassword";

  /** Makes a deep, sorted and immutable copy of the spec. */
  public BgpObject {
    spec = copyFields(spec);
  }

  private static SortedMap<String, Object> copyFields(Map<?, ?> fields) {
    SortedMap<String, Object> sorted = new TreeMap<>();
    fields.forEach((name, value) -> sorted.put(name.toString(), copy(value)));
    return Collections.unmodifiableSortedMap(sorted);
  }

  private static Object copy(Object value) {
    return switch (value) {
      case Map<?, ?> fields -> copyFields(fields);
      case List<?> items -> items.stream().map(BgpObject::copy).toList();
      default -> value;
    };
  }

  /** Leaves out the spec, which may have a password. */
  @Override
  public String toString() {
    return name;
  }
}
