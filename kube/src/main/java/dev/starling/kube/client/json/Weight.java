package dev.starling.kube.client.json;

import dev.starling.ipam.syntax.LabelSelector;
import java.util.Collection;
import java.util.SortedMap;

/**
 * Estimates how many bytes of heap a kept object takes. Each reader adds up the parts that it
 * keeps, and the store of that kind leaves objects out when the sum reaches its limit.
 *
 * <p>A limit on the number of objects would not do, because users choose their labels and
 * selectors, and one object may be hundreds of times the size of another. A few large ones could
 * then exhaust the heap of every speaker at once. Java cannot measure an object cheaply, so these
 * are rough costs of strings and map entries. See {@code LabelsTest.theMoreLabelsTheMoreBytes}.
 */
public final class Weight {
  /** The fixed cost of a cached object. */
  public static final int OBJECT = 300;

  /** The cost of a reference to a shared value. */
  public static final int REFERENCE = 8;

  /**
   * The longest {@link Interner} string that counts as free. This caps the error near a megabyte.
   */
  public static final int FREE_LENGTH_MAX = 63;

  private static final int TEXT = 56;
  private static final int ENTRY = 40;

  private Weight() {}

  public static long of(String text) {
    return TEXT + (long) text.length();
  }

  public static long of(Collection<String> texts) {
    return texts.stream().mapToLong(text -> REFERENCE + of(text)).sum();
  }

  public static long of(SortedMap<String, String> texts) {
    long sum = 0;
    for (var entry : texts.entrySet()) {
      sum += ENTRY + of(entry.getKey()) + of(entry.getValue());
    }
    return sum;
  }

  /** Returns the size of a map, without its short interned strings. */
  public static long ofShared(SortedMap<String, String> texts, Interner<String> shared) {
    long sum = 0;
    for (var entry : texts.entrySet()) {
      sum += ENTRY + ofShared(entry.getKey(), shared) + ofShared(entry.getValue(), shared);
    }
    return sum;
  }

  private static long ofShared(String text, Interner<String> shared) {
    return text.length() <= FREE_LENGTH_MAX && shared.isShared(text) ? 0 : of(text);
  }

  public static long ofSelectors(Collection<LabelSelector> selectors) {
    return selectors.stream().mapToLong(Weight::of).sum();
  }

  public static long of(LabelSelector selector) {
    return OBJECT
        + of(selector.matchLabels())
        + selector.matchExpressions().stream()
            .mapToLong(each -> OBJECT + of(each.key()) + of(each.operator()) + of(each.values()))
            .sum();
  }
}
