package dev.starling.speaker.metrics;

import static dev.starling.speaker.metrics.Metric.counter;
import static dev.starling.speaker.metrics.Metric.gauge;

import dev.starling.speaker.core.Note;
import dev.starling.speaker.status.node.ConnectionsStatus;
import java.util.List;

/** The metrics of the setting {@code connections}. Without it they have no series. */
final class ConnectionMetrics {
  private static final Metric OPEN =
      gauge(
          "starling_draining_connections",
          "Open connections to an IP that this node drains.",
          "service",
          "ip");
  private static final Metric ENDED =
      counter(
          "starling_connection_drains_total",
          "Ended connection drains, one for each IP.",
          "reason");
  static final List<Metric> ALL = List.of(OPEN, ENDED);

  private ConnectionMetrics() {}

  /** Prometheus sees no increase in a series that is new. */
  static void began(EventCounters counters) {
    List.of("closed", "expired", "returned", "unhealthy", "unreachable", "disabled")
        .forEach(reason -> counters.add(ENDED, 0, reason));
  }

  static void count(Note.ConnectionDrainEnded ended, EventCounters counters) {
    counters.add(ENDED, ended.ips(), ended.reason());
  }

  static void sample(ConnectionsStatus status, Sample sample) {
    for (ConnectionsStatus.Drain drain : status.drains()) {
      ConnectionsStatus.Progress own = drain.progress();
      if (own != null && own.open() != null) {
        sample.set(OPEN, own.open(), own.service(), drain.ip());
      }
    }
  }
}
