package dev.starling.speaker.serve.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Collects metrics in the order of their declarations, which is their order in the manual. */
public final class MetricTable {
  private final List<Metric> metrics = new ArrayList<>();

  public Metric gauge(String title, String doc, String... labels) {
    return add(new Metric(title, Metric.Type.GAUGE, List.of(labels), doc));
  }

  public Metric counter(String title, String doc, String... labels) {
    return add(new Metric(title, Metric.Type.COUNTER, List.of(labels), doc));
  }

  Metric histogram(String title, String doc, String label) {
    return add(new Metric(title, Metric.Type.HISTOGRAM, List.of(label), doc));
  }

  Stream<Metric> stream() {
    return metrics.stream();
  }

  private Metric add(Metric metric) {
    metrics.add(metric);
    return metric;
  }
}
