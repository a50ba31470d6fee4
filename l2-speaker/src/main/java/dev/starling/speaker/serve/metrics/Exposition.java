package dev.starling.speaker.serve.metrics;

import dev.starling.core.FlightRecord;
import dev.starling.speaker.serve.log.FlightStory;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The registry that Prometheus reads. Made for the first scrape: to load it takes a while. */
final class Exposition {
  private static final double NANOS_PER_MILLI = 1e6;

  /** Close together where a failover is expected to end. */
  private static final long[] BUCKET_MILLIS = {
    10, 25, 50, 75, 100, 150, 200, 250, 350, 500, 1_000, 2_000, 5_000, 10_000
  };

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final List<Metric> metrics;
  private final Map<Metric, MultiGauge> gauges = new HashMap<>();
  private final Map<Metric, Map<List<String>, Meter>> counters = new HashMap<>();

  /** The registered meters read their values from here. */
  private Sample current = new Sample();

  Exposition(List<Metric> metrics) {
    this.metrics = metrics;
  }

  /** Adds a failover to the histograms. */
  void record(FlightRecord flight) {
    FlightStory story = FlightStory.of(flight);
    story
        .totalMillis()
        .ifPresent(total -> record(Metrics.FAILOVER, SpeakerMetrics.word(flight.cause()), total));
    story.phases().stream()
        .skip(1)
        .forEach(
            phase -> {
              String name = phase.name().replace(' ', '_');
              record(Metrics.FAILOVER_PHASE, name, phase.millis());
            });
  }

  /** Everything, in Prometheus' text format. */
  String text(Sample sample) {
    current = sample;
    for (Metric metric : metrics) {
      switch (metric.type()) {
        case GAUGE -> updateGauges(metric);
        case COUNTER -> updateCounters(metric);
        case HISTOGRAM -> {}
      }
    }
    return registry.scrape();
  }

  private void updateGauges(Metric metric) {
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    for (List<String> labels : current.of(metric).keySet()) {
      rows.add(MultiGauge.Row.of(tags(metric, labels), this, it -> it.value(metric, labels)));
    }
    gauges
        .computeIfAbsent(
            metric,
            _ -> MultiGauge.builder(metric.base()).description(metric.doc()).register(registry))
        .register(rows);
  }

  /** Micrometer has no counterpart of {@link MultiGauge} for counters. */
  private void updateCounters(Metric metric) {
    Map<List<String>, Meter> meters = counters.computeIfAbsent(metric, _ -> new HashMap<>());
    Set<List<String>> wanted = current.of(metric).keySet();
    meters.forEach(
        (labels, meter) -> {
          if (!wanted.contains(labels)) {
            registry.remove(meter);
          }
        });
    meters.keySet().retainAll(wanted);
    wanted.forEach(labels -> meters.computeIfAbsent(labels, _ -> counter(metric, labels)));
  }

  private Meter counter(Metric metric, List<String> labels) {
    return FunctionCounter.builder(metric.base(), this, it -> it.value(metric, labels))
        .description(metric.doc())
        .tags(tags(metric, labels))
        .register(registry);
  }

  private double value(Metric metric, List<String> labels) {
    return current.of(metric).getOrDefault(labels, 0.0);
  }

  private static Tags tags(Metric metric, List<String> labels) {
    Tags tags = Tags.empty();
    for (int i = 0; i < labels.size(); i++) {
      tags = tags.and(metric.labels().get(i), labels.get(i));
    }
    return tags;
  }

  private void record(Metric metric, String label, double millis) {
    Duration[] buckets = new Duration[BUCKET_MILLIS.length];
    for (int i = 0; i < buckets.length; i++) {
      buckets[i] = Duration.ofMillis(BUCKET_MILLIS[i]);
    }
    // Phases that overtook one another count as none.
    long nanos = Math.round(Math.max(0, millis) * NANOS_PER_MILLI);
    Timer.builder(metric.base())
        .description(metric.doc())
        .tag(metric.labels().getFirst(), label)
        .serviceLevelObjectives(buckets)
        .register(registry)
        .record(Duration.ofNanos(nanos));
  }
}
