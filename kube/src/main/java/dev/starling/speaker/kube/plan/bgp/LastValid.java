package dev.starling.speaker.kube.plan.bgp;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the last valid result for each key, so that a bad edit changes nothing. A key that one
 * plan does not ask for is forgotten.
 */
final class LastValid<T> {
  private Map<String, T> before = Map.of();
  private Map<String, T> now = new HashMap<>();

  /** Starts the next plan. */
  void advance() {
    before = now;
    now = new HashMap<>();
  }

  /** Returns the result of {@code attempt}; if that fails, the last valid result or null. */
  @Nullable T get(String key, Supplier<T> attempt, String what, Rejections rejections) {
    return get(key, attempt, _ -> true, what, rejections);
  }

  /** Like the other {@code get}, but falls back only to a result that is still {@code usable}. */
  @Nullable T get(
      String key, Supplier<T> attempt, Predicate<T> usable, String what, Rejections rejections) {
    T value;
    try {
      value = attempt.get();
    } catch (PendingSecretException _) {
      value = before.get(key);
    } catch (InvalidObjectException e) {
      T last = before.get(key);
      value = last != null && usable.test(last) ? last : null;
      String kept = value == null ? "" : "; its last valid version stays in force";
      rejections.fault(what, e.reason(), e.detail() + kept);
    }
    if (value != null) {
      now.put(key, value);
    }
    return value;
  }
}
