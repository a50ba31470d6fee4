package dev.starling.speaker.serve.metrics;

import dev.starling.core.Note;

/** The metrics of {@code detection.stallGrace}. */
final class StallMetrics {
  static final MetricTable TABLE = new MetricTable();

  static final Metric ENDED =
      TABLE.counter(
          "starling_stalls_total",
          "Ended stalls of observed peers. After any but `resumed` the IPs may move.",
          "outcome");
  static final Metric SECONDS =
      TABLE.counter("starling_stall_seconds_total", "The total length of those stalls.", "outcome");

  private StallMetrics() {}

  static void count(Note.StallEnded stall, EventCounters counters) {
    counters.add(ENDED, 1, stall.outcome());
    counters.add(SECONDS, stall.millis() / 1e3, stall.outcome());
  }
}
