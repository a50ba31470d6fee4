package dev.starling.speaker.serve.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counters whose labels come from a fixed set. They are kept outside the registry, so counting
 * neither loads Micrometer nor waits for a scrape. Thread-safe.
 */
final class EventCounters {
  private record Key(Metric metric, List<String> labels) {}

  private final Map<Key, Double> counts = new HashMap<>();

  synchronized void add(Metric metric, double more, String... labels) {
    counts.merge(new Key(metric, List.of(labels)), more, Double::sum);
  }

  synchronized void copyTo(Sample sample) {
    counts.forEach(
        (key, count) -> sample.set(key.metric, count, key.labels.toArray(new String[0])));
  }
}
