package dev.starling.speaker.serve.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The gauges and counters of one scrape. A series that is not set here is not exported. */
public final class Sample {
  /** For each metric, so that one with many labels cannot displace another. */
  static final int MAX_SERIES = 4_096;

  private final Map<Metric, Map<List<String>, Double>> values = new HashMap<>();

  /** Sets the value of a series; one label for each of the metric's, in their order. */
  public void set(Metric metric, Number value, String... labels) {
    if (labels.length != metric.labels().size()) {
      throw new IllegalStateException(metric.title() + " has the labels " + metric.labels());
    }
    Map<List<String>, Double> series = values.computeIfAbsent(metric, _ -> new HashMap<>());
    List<String> key = List.of(labels);
    if (series.size() < MAX_SERIES || series.containsKey(key)) {
      series.put(key, value.doubleValue());
    }
  }

  /** Sets the series of a metric that has one label. */
  void setAll(Metric metric, Map<String, Long> byLabel) {
    byLabel.forEach((label, value) -> set(metric, value, label));
  }

  /** Returns the values of a metric by their labels. */
  Map<List<String>, Double> of(Metric metric) {
    return values.getOrDefault(metric, Map.of());
  }
}
