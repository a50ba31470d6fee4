package dev.starling.kube.write.rules;

import dev.starling.core.step.time.Instants;
import java.util.HashMap;
import java.util.Map;

/**
 * The delay before this speaker repairs a status object that another program changed or deleted.
 * The delay doubles each time, because that program may repeat the change.
 */
final class RepairBackoff {
  private static final long FIRST_WAIT_MILLIS = 1_000;
  private static final long WAIT_MILLIS_MAX = 600_000;
  private static final long RESET_MILLIS = 3_600_000;
  private static final int TIMES_MAX = 1_000;

  private final Map<String, ForeignChanges> byName = new HashMap<>();

  private record ForeignChanges(int times, long lastNanos) {}

  /** Counts a foreign change, and returns the count. An hour without a change resets it. */
  int count(String name, long nowNanos) {
    ForeignChanges last = byName.get(name);
    int times = 1;
    if (last != null && Instants.millisBetween(last.lastNanos(), nowNanos) < RESET_MILLIS) {
      times = Math.min(last.times() + 1, TIMES_MAX);
    }
    byName.put(name, new ForeignChanges(times, nowNanos));
    return times;
  }

  /** Returns the delay after {@code times} foreign changes. */
  static long waitMillis(int times) {
    return Instants.doubled(FIRST_WAIT_MILLIS, times - 1, WAIT_MILLIS_MAX);
  }

  void forget(String name) {
    byName.remove(name);
  }
}
