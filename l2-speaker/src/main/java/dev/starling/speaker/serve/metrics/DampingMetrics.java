package dev.starling.speaker.serve.metrics;

import dev.starling.status.node.NodeStatus;

/** The metrics of {@code failbackDamping}. */
final class DampingMetrics {
  static final MetricTable TABLE = new MetricTable();

  static final Metric IMPOSED =
      TABLE.counter(
          "starling_failback_delays_total", "Damping delays of this node or its services.");
  private static final Metric LONGEST =
      TABLE.gauge(
          "starling_failback_delay_seconds",
          "The full length of the longest such delay in force, or 0.");

  private DampingMetrics() {}

  static void sample(NodeStatus status, Sample sample) {
    long millis =
        status.damping().stream()
            .filter(each -> each.node().equals(status.node()))
            .mapToLong(NodeStatus.Damping::delayMillis)
            .max()
            .orElse(0);
    sample.set(LONGEST, millis / 1e3);
  }
}
