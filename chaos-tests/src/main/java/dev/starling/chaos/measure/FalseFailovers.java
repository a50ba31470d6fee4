package dev.starling.chaos.measure;

import dev.starling.chaos.nodes.LogEvent;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What the speakers logged while nothing was broken, summed over all nodes.
 *
 * @param suspicions suspicions on any ground
 * @param views views that were installed
 * @param claims claims of a service IP
 */
public record FalseFailovers(long suspicions, long views, long claims) {
  /** Counts the events of each node. */
  public static FalseFailovers in(Map<String, List<LogEvent>> events) {
    return new FalseFailovers(
        count(events, "suspected"), count(events, "view-installed"), count(events, "claimed"));
  }

  /** Whether {@link #in} counts this event. */
  public static boolean counts(LogEvent event) {
    return !in(Map.of("", List.of(event))).equals(new FalseFailovers(0, 0, 0));
  }

  private static long count(Map<String, List<LogEvent>> events, String name) {
    return events.values().stream()
        .flatMap(List::stream)
        .filter(event -> event.name().equals(name))
        .count();
  }

  /** Whether the view and the owners stayed. A suspicion that was taken back moves no IP. */
  public boolean isNone() {
    return views == 0 && claims == 0;
  }

  /** Returns the worst that has happened. */
  public String verdict() {
    if (claims > 0) {
      return "A FALSE FAILOVER";
    }
    return views > 0 ? "A FALSE EVICTION that moved no IP" : "No false failover";
  }

  /** Returns the counts for a progress line. */
  public String text() {
    return String.format(
        Locale.ROOT, "%d suspicions, %d views, %d claims", suspicions, views, claims);
  }
}
