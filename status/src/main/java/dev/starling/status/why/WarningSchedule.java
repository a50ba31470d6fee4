package dev.starling.status.why;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Decides when a suspect Service is examined, and keeps the results. Pure. */
public final class WarningSchedule {
  public static final int SERVICES_MAX = 1_024;
  public static final int EXAMINED_MAX = 16;

  /** The API server drops an Event after an hour, and a renewal may come ten minutes late. */
  private static final long REPEAT_MINUTES = 45;

  private record Case(Suspect suspect, long sinceNanos, long dueNanos) {
    /** Adds the age in coarse steps, each of which makes a new Event. */
    String aged(String text, long nowNanos) {
      long minutes =
          Duration.ofNanos(nowNanos - sinceNanos).toMinutes() / REPEAT_MINUTES * REPEAT_MINUTES;
      return text.isEmpty() || minutes == 0
          ? text
          : text + " This has lasted for over " + minutes + " min.";
    }
  }

  private final Map<String, Case> cases = new TreeMap<>();
  private final Map<String, String> texts = new HashMap<>();
  private final List<? extends WhyFeature> features;

  public WarningSchedule(List<? extends WhyFeature> features) {
    this.features = features;
  }

  /**
   * Returns the text of each Warning, by Service.
   *
   * @param examine returns the cause and the remedy; empty if the Service may be announced after
   *     all
   */
  public Map<String, String> update(
      Map<String, Suspect> suspects, BiFunction<String, Suspect, String> examine, long nowNanos) {
    Map<String, Suspect> admitted =
        suspects.entrySet().stream()
            .sorted(
                Comparator.comparing((Map.Entry<String, Suspect> it) -> it.getValue().isWaiting())
                    .thenComparing(Map.Entry::getKey))
            .limit(SERVICES_MAX)
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    cases.entrySet().removeIf(it -> !it.getValue().suspect.equals(admitted.get(it.getKey())));
    texts.keySet().retainAll(cases.keySet());
    admitted.forEach(
        (name, it) ->
            cases.putIfAbsent(
                name, new Case(it, nowNanos, nowNanos + it.patience(features).toNanos())));
    for (Map.Entry<String, Case> each : due(nowNanos)) {
      Suspect suspect = each.getValue().suspect;
      // The examination comes first, so that the case stays due if it fails.
      String text = examine.apply(each.getKey(), suspect);
      each.setValue(
          new Case(suspect, each.getValue().sinceNanos, nowNanos + suspect.renewal().toNanos()));
      texts.put(each.getKey(), each.getValue().aged(text, nowNanos));
      if (suspect.needsPeers()) {
        break; // Every member has had to answer.
      }
    }
    texts.values().removeIf(String::isEmpty);
    return Map.copyOf(texts);
  }

  private List<Map.Entry<String, Case>> due(long nowNanos) {
    return cases.entrySet().stream()
        .filter(it -> nowNanos - it.getValue().dueNanos >= 0)
        .sorted(Comparator.comparingLong(it -> it.getValue().dueNanos - nowNanos))
        .limit(EXAMINED_MAX)
        .toList();
  }
}
