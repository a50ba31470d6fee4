package dev.starling.kube.model;

import dev.starling.ipam.syntax.LabelSelector;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A rule that one pool, advertisement or BGP object breaks, or several together, such as two pools
 * that overlap. The checks of pools and of BGP objects report them. Acceptance refuses an edit that
 * adds one, and finds in {@code objects} which edit to refuse. An overlap names both pools, because
 * a change of either may have caused it.
 *
 * @param objects those whose edit or deletion can be the cause
 * @param reason one camelCase word
 * @param detail never has a password
 */
public record Violation(List<ObjectKey> objects, String reason, String detail) {
  /** An object in MetalLB's namespace, or a pool of the settings. */
  public record ObjectKey(String kind, String name) implements Comparable<ObjectKey> {
    private static final Comparator<ObjectKey> ORDER =
        Comparator.comparing(ObjectKey::kind).thenComparing(ObjectKey::name);

    @Override
    public int compareTo(ObjectKey other) {
      return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
      return kind + " " + name;
    }
  }

  public static Violation invalid(ObjectKey object, String detail) {
    return new Violation(List.of(object), "invalidField", detail);
  }

  /** Returns a violation if a list, or a list of values in its selectors, repeats an entry. */
  public static @Nullable Violation repeated(ObjectKey object, String field, List<?> entries) {
    return repeats(entries) ? invalid(object, "spec." + field + " repeats an entry") : null;
  }

  private static boolean repeats(List<?> entries) {
    Set<Object> seen = new HashSet<>();
    for (Object entry : entries) {
      if (!seen.add(entry)
          || (entry instanceof LabelSelector selector
              && selector.matchExpressions().stream().anyMatch(it -> repeats(it.values())))) {
        return true;
      }
    }
    return false;
  }
}
