package dev.starling.speaker.metrics;

import static dev.starling.speaker.metrics.Metric.counter;
import static dev.starling.speaker.metrics.Metric.gauge;

import dev.starling.speaker.status.node.NodeStatus;
import java.util.List;

/** The metrics of {@code restartGrace}. */
final class RestartMetrics {
  static final Metric ENDED =
      counter(
          "starling_restart_graces_total",
          "Restart graces of peers that have ended, by result. After any but `returned` the IPs move.",
          "result");
  private static final Metric RUNNING =
      gauge("starling_restarting_nodes", "Peers that are within their restart grace.");
  private static final Metric PROXIED =
      gauge(
          "starling_proxied_ips",
          "IPs that this node answers for with the MAC address of a restarting node.");

  static final List<Metric> ALL = List.of(ENDED, RUNNING, PROXIED);

  private RestartMetrics() {}

  static void sample(List<NodeStatus.Restart> graces, Sample sample) {
    sample.set(RUNNING, graces.size());
    sample.set(PROXIED, graces.stream().mapToInt(NodeStatus.Restart::answering).sum());
  }
}
