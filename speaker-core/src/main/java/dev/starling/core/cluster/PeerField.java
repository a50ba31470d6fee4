package dev.starling.core.cluster;

import dev.starling.core.step.wire.FieldCodec;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One extension field of the peers' descriptions, decoded, as of the last {@link #update}. Each
 * part that adds a field to the description reads those of its peers through one of these.
 *
 * <p>The member table keeps only bytes. Without this cache a part would decode each peer's field in
 * each step, and some fields list thousands of IPs. A peer's value stays the same object while its
 * bytes are equal.
 *
 * <p>The delay until {@link #update} is useful too. When a view drops n1, the table forgets n1's
 * fields, but a reader still sees what n1 declared last, such as a restart, until it updates. See
 * {@code PeerFieldTest}.
 */
public final class PeerField<T> {
  private final int type;
  private final Function<List<Byte>, @Nullable T> parser;
  private final @Nullable T fallback;
  private SortedMap<String, List<Byte>> bytes = Collections.emptySortedMap();
  private SortedMap<String, List<Byte>> previousBytes = bytes;
  private SortedMap<String, T> values = Collections.emptySortedMap();
  private long fieldsRevision = -1;

  /**
   * Creates a reader that has no values yet.
   *
   * @param type a constant of {@link FieldCodec}
   * @param parser returns null for a malformed field
   * @param fallback the value of a malformed or absent field; with null, a malformed field counts
   *     as absent
   */
  public PeerField(int type, Function<List<Byte>, @Nullable T> parser, @Nullable T fallback) {
    this.type = type;
    this.parser = parser;
    this.fallback = fallback;
  }

  /**
   * Reads the members' fields, and returns whether any has appeared, changed or disappeared since
   * the last call. It does no work while the table is unchanged.
   */
  public boolean update(MemberTable members) {
    previousBytes = bytes;
    if (fieldsRevision == members.fieldsRevision()) {
      return false;
    }
    fieldsRevision = members.fieldsRevision();
    bytes = members.field(type);
    if (bytes.equals(previousBytes)) {
      previousBytes = bytes;
      return false;
    }
    SortedMap<String, T> next = new TreeMap<>();
    bytes.forEach(
        (node, field) -> {
          T value = isNew(node) ? decode(field) : values.get(node);
          if (value != null) {
            next.put(node, value);
          }
        });
    values = Collections.unmodifiableSortedMap(next);
    return true;
  }

  private @Nullable T decode(List<Byte> field) {
    T value = parser.apply(field);
    return value == null ? fallback : value;
  }

  /** Whether the node's field appeared, changed or disappeared in the last {@link #update}. */
  public boolean isNew(String node) {
    return !Objects.equals(bytes.get(node), previousBytes.get(node));
  }

  /** Returns the node's value, or the fallback. If the fallback is null, use {@link #byNode}. */
  public T of(String node) {
    return values.getOrDefault(node, Objects.requireNonNull(fallback, "the field has no fallback"));
  }

  /** Returns the values of the peers that send the field; the same immutable map until a change. */
  public SortedMap<String, T> byNode() {
    return values;
  }

  /** Returns the values of {@link #byNode}, in the order of the node names. */
  public Stream<T> all() {
    return values.values().stream();
  }
}
