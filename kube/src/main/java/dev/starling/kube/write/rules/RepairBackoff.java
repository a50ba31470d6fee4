package dev.starling.kube.write.rules;

import dev.starling.core.step.time.Instants;
import java.util.HashMap;
import java.util.Map;

/**
 * The delay before this speaker repairs a status object that another program changed or deleted.
 *
 * <p>Suppose that a controller deletes n1's object each time it appears. If n1 wrote it again at
 * once, the two would load the API server in an endless loop. So the delay starts at a second, and
 * doubles up to ten minutes. A single accident is still repaired quickly.
 *
 * <p>{@code RegistrarTest#whatAnotherProgramKeepsRemovingIsMendedLessAndLessOften} shows it.
 */
final class RepairBackoff {
  private static final long FIRST_WAIT_MILLIS = 1_000;
  private static final long WAIT_MILLIS_MAX = 600_000;
  private static final long RESET_MILLIS = 3_600_000;
  private static final int TIMES_MAX = 1_000;

  private final Map<String, ForeignChanges> byName = new HashMap<>();

  private record ForeignChanges(int times, long lastNanos) {}

  /** Counts a foreign change, and returns the count. An hour without a change resets it. */
  int recordChange(String name, long nowNanos) {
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
