package dev.starling.sim;

import java.util.Map;
import java.util.TreeMap;

/** Counts how often the judges of many histories let something pass, and why. Thread-safe. */
final class MixedExcuses {
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Map<String, Long> longestMillis = new TreeMap<>();

  synchronized void count(String what, String excuse) {
    counts.merge(what + ": " + excuse, 1, Integer::sum);
  }

  synchronized void count(String what, String excuse, long millis) {
    count(what, excuse);
    longestMillis.merge(what + ": " + excuse, millis, Math::max);
  }

  @Override
  public synchronized String toString() {
    StringBuilder table = new StringBuilder();
    counts.forEach(
        (excuse, count) ->
            table.append(
                "%7s  %s%s\n"
                    .formatted(
                        count,
                        excuse,
                        longestMillis.containsKey(excuse)
                            ? ", at most " + longestMillis.get(excuse) + " ms"
                            : "")));
    return table.toString();
  }
}
