package dev.starling.kube.watch.store;

import dev.starling.kube.model.ObjectName;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Objects by name, in a capacity that namespaces share by max-min fairness. Not thread-safe.
 *
 * <p>Suppose that a tenant creates Services until the capacity is full. If the first to come were
 * served first, no other namespace could get a new IP announced, on any node. Instead, the largest
 * namespace loses objects to a smaller one, so the tenant loses only its own. {@code
 * ObjectStoreTest.aNamespaceThatFillsTheRoomCrowdsOutItsOwn} shows that.
 *
 * <p>An unused object, such as the EndpointSlice of a Service that is no load balancer, has no
 * share. It displaces nothing, and is evicted first.
 */
public final class NamespaceQuotas<V> {
  /** Exceeds the limit on service IPs, and suffices for the EndpointSlices of a large cluster. */
  public static final int OBJECTS_MAX = 50_000;

  private final ToLongFunction<V> weight;
  private final Predicate<V> inUse;
  private final NavigableMap<ObjectName, V> objects = new TreeMap<>();

  /** The objects that were unused when last checked. */
  private final NavigableSet<ObjectName> spare = new TreeSet<>();

  private final Map<String, Long> byNamespace = new HashMap<>();
  private final NavigableSet<Share> bySize =
      new TreeSet<>(Comparator.comparingLong(Share::bytes).thenComparing(Share::namespace));
  private long bytes;

  private record Share(long bytes, String namespace) {}

  /**
   * Creates an empty collection.
   *
   * @param weight returns an object's size in bytes, which must not change
   * @param inUse whether anything depends on an object now
   */
  NamespaceQuotas(ToLongFunction<V> weight, Predicate<V> inUse) {
    this.weight = weight;
    this.inUse = inUse;
  }

  /** Returns a read-only view of the objects. */
  SortedMap<ObjectName, V> all() {
    return Collections.unmodifiableSortedMap(objects);
  }

  /**
   * Adds or replaces an object, and returns whether it fits. If it does not, its old version is
   * still removed, but nothing is evicted.
   *
   * @param bytesMax the total size beyond which the collection must not grow
   * @param displaced receives the evicted objects
   */
  boolean put(ObjectName name, V object, long bytesMax, BiConsumer<ObjectName, V> displaced) {
    long limit = Math.max(bytesMax, bytes);
    remove(name);
    long needed = weight.applyAsLong(object);
    long share = byNamespace.getOrDefault(name.namespace(), 0L) + needed;
    Map<ObjectName, V> yielding = new TreeMap<>();
    while (bytes + needed > limit || objects.size() >= OBJECTS_MAX) {
      ObjectName next = inUse.test(object) ? nextToYield(share) : null;
      if (next == null) {
        yielding.forEach(this::add);
        return false;
      }
      yielding.put(next, Objects.requireNonNull(objects.get(next)));
      remove(next);
    }
    yielding.forEach(displaced);
    add(name, object);
    return true;
  }

  /** Picks an unused object to evict, else one of the largest namespace above {@code share}. */
  private @Nullable ObjectName nextToYield(long share) {
    for (ObjectName name = spare.pollLast(); name != null; name = spare.pollLast()) {
      if (!inUse.test(Objects.requireNonNull(objects.get(name)))) {
        return name;
      }
    }
    return bySize.isEmpty() || bySize.last().bytes() <= share
        ? null
        : objects.lowerKey(new ObjectName(bySize.last().namespace() + '\0', ""));
  }

  private void add(ObjectName name, V object) {
    objects.put(name, object);
    if (!inUse.test(object)) {
      spare.add(name);
    }
    charge(name.namespace(), weight.applyAsLong(object));
  }

  /** Returns the total size of the objects. */
  long bytes() {
    return bytes;
  }

  void remove(ObjectName name) {
    V old = objects.remove(name);
    if (old != null) {
      spare.remove(name);
      charge(name.namespace(), -weight.applyAsLong(old));
    }
  }

  private void charge(String namespace, long more) {
    long before = Objects.requireNonNullElse(byNamespace.remove(namespace), 0L);
    bySize.remove(new Share(before, namespace));
    if (before + more > 0) {
      byNamespace.put(namespace, before + more);
      bySize.add(new Share(before + more, namespace));
    }
    bytes += more;
  }
}
