package dev.starling.speaker.kube.writes;

import dev.starling.speaker.core.time.Instants;
import java.util.HashMap;
import java.util.Map;

/**
 * The delay before a status object is repaired that another program changed or deleted. It grows
 * each time, because that program may repeat the change.
 */
final class RepairBackoff {
  private static final long FIRST_WAIT_MILLIS = 1_000;
  private static final long WAIT_MILLIS_MAX = 600_000;
  private static final long FORGOTTEN_MILLIS = 3_600_000;
  private static final int TIMES_MAX = 1_000;

  private final Map<String, Disturbance> byName = new HashMap<>();

  private record Disturbance(int times, long lastNanos) {}

  /** Counts one more; returns how many there have been lately. */
  int count(String name, long nowNanos) {
    Disturbance last = byName.get(name);
    int times = 1;
    if (last != null && Instants.millisBetween(last.lastNanos(), nowNanos) < FORGOTTEN_MILLIS) {
      times = Math.min(last.times() + 1, TIMES_MAX);
    }
    byName.put(name, new Disturbance(times, nowNanos));
    return times;
  }

  /** How long to wait the {@code times}th time. */
  static long waitMillis(int times) {
    return Instants.doubled(FIRST_WAIT_MILLIS, times - 1, WAIT_MILLIS_MAX);
  }

  /** The object is of no interest any more. */
  void forget(String name) {
    byName.remove(name);
  }
}
