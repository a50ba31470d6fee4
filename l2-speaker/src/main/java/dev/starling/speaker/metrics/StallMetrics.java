package dev.starling.speaker.metrics;

import static dev.starling.speaker.metrics.Metric.counter;

import dev.starling.speaker.core.Note;
import java.util.List;

/** The metrics of {@code detection.stallGrace}. */
final class StallMetrics {
  static final Metric ENDED =
      counter(
          "starling_stalls_total",
          "Stalls of observed peers that have ended, by outcome. After any but `resumed` the IPs may move.",
          "outcome");
  static final Metric SECONDS =
      counter("starling_stall_seconds_total", "The total length of those stalls.", "outcome");

  static final List<Metric> ALL = List.of(ENDED, SECONDS);

  private StallMetrics() {}

  static void count(Note.StallEnded stall, EventCounters counters) {
    counters.add(ENDED, 1, stall.outcome());
    counters.add(SECONDS, stall.millis() / 1e3, stall.outcome());
  }
}
