package dev.starling.speaker.report.assignment;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Selects the Services that have been in a faulty state for a while. For one thread. */
final class LastingServices {
  private static final int NAMES_MAX = 5;

  private Map<String, Long> sinceNanos = Map.of();

  /** Starts the time of each Service that is new in {@code found}, and forgets the others. */
  void observe(List<String> found, long now) {
    Map<String, Long> since = new LinkedHashMap<>();
    found.forEach(name -> since.put(name, sinceNanos.getOrDefault(name, now)));
    sinceNanos = since;
  }

  /** Returns the Services that have been found for ten seconds, in the order of the last list. */
  List<String> lasting(long now) {
    return sinceNanos.entrySet().stream()
        .filter(it -> now - it.getValue() >= AssignmentProblems.DELAY.toNanos())
        .map(Map.Entry::getKey)
        .toList();
  }

  static String named(List<String> services) {
    int more = services.size() - NAMES_MAX;
    return (services.size() == 1 ? "Service " : "the Services ")
        + String.join(", ", services.stream().limit(NAMES_MAX).toList())
        + (more > 0 ? " and " + more + " more" : "");
  }
}
