package dev.starling.ipam;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;

/** At most one deadline for each key, on a clock that may be negative and may wrap. */
final class KeyedDeadlines<K extends Comparable<K>> {
  private record Timer<K>(K key, long dueNanos) {}

  private final Map<K, Timer<K>> byKey = new HashMap<>();
  private final TreeSet<Timer<K>> byTime = new TreeSet<>(KeyedDeadlines::order);

  private static <K extends Comparable<K>> int order(Timer<K> a, Timer<K> b) {
    int byTime = Long.signum(a.dueNanos - b.dueNanos);
    return byTime != 0 ? byTime : a.key.compareTo(b.key);
  }

  /** Returns the earlier of two deadlines, where {@link Long#MAX_VALUE} is none. */
  static long earlier(long a, long b) {
    if (a == Long.MAX_VALUE || b == Long.MAX_VALUE) {
      return Math.min(a, b);
    }
    return a - b <= 0 ? a : b;
  }

  void set(K key, long dueNanos) {
    cancel(key);
    Timer<K> timer = new Timer<>(key, dueNanos);
    byKey.put(key, timer);
    byTime.add(timer);
  }

  boolean isSet(K key) {
    return byKey.containsKey(key);
  }

  void cancel(K key) {
    Timer<K> timer = byKey.remove(key);
    if (timer != null) {
      byTime.remove(timer);
    }
  }

  void fire(long nowNanos, Consumer<K> action) {
    while (!byTime.isEmpty() && byTime.first().dueNanos - nowNanos <= 0) {
      K key = byTime.first().key;
      cancel(key);
      action.accept(key);
    }
  }

  long deadlineNanos() {
    return byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().dueNanos;
  }
}
