package dev.starling.speaker.report.assignment;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Selects the Services that have been in a faulty state for a while. For one thread. */
final class LastingServices {
  private static final int NAMES_MAX = 5;

  private Map<String, Long> sinceNanos = Map.of();

  /** Returns those of {@code found} that every call has had for ten seconds. */
  List<String> of(List<String> found, long now) {
    Map<String, Long> since = new HashMap<>();
    found.forEach(name -> since.put(name, sinceNanos.getOrDefault(name, now)));
    sinceNanos = since;
    return found.stream()
        .filter(name -> now - since.getOrDefault(name, now) >= AssignmentProblems.DELAY.toNanos())
        .toList();
  }

  static String named(List<String> services) {
    int more = services.size() - NAMES_MAX;
    return (services.size() == 1 ? "Service " : "the Services ")
        + String.join(", ", services.stream().limit(NAMES_MAX).toList())
        + (more > 0 ? " and " + more + " more" : "");
  }
}
