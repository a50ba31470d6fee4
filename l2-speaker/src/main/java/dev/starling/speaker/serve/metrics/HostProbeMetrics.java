package dev.starling.speaker.serve.metrics;

import dev.starling.membership.HostProbeStatus.Kernel;
import dev.starling.membership.HostProbeStatus.State;
import dev.starling.speaker.status.node.GroupStatus;
import java.util.Collections;

/**
 * The metrics of the host probe. A speaker without {@code detection.hostProbe} has none of them.
 */
final class HostProbeMetrics {
  static final MetricTable TABLE = new MetricTable();

  private static final Metric ACTIVE =
      TABLE.gauge(
          "starling_host_probe_active",
          "1 while there are three or more members, all with the host probe.");
  private static final Metric HOSTS =
      TABLE.gauge(
          "starling_host_probe_hosts",
          "Observed members, by the state of their kernels: answers, testing or unanswered.",
          "state");
  private static final Metric PROBES =
      TABLE.counter("starling_host_probes_total", "Echo requests that the host probe has sent.");
  private static final Metric CHECKS =
      TABLE.counter(
          "starling_host_probe_checks_total", "Checks of a kernel after a late heartbeat.");
  private static final Metric REPORTS =
      TABLE.counter(
          "starling_host_probe_reports_total",
          "Checks in which this speaker found a kernel silent.");
  private static final Metric SUSPICIONS =
      TABLE.counter(
          "starling_host_probe_suspicions_total",
          "Those of `starling_suspicions_total` that a silent kernel caused before the timeout.");

  private HostProbeMetrics() {}

  static void sample(GroupStatus.HostProbe status, Sample sample) {
    if (status.state().isEmpty() || status.state().equals(State.OFF.word())) {
      return;
    }
    sample.set(ACTIVE, status.state().equals(State.ACTIVE.word()) ? 1 : 0);
    for (Kernel kernel : Kernel.values()) {
      sample.set(
          HOSTS, Collections.frequency(status.hosts().values(), kernel.word()), kernel.word());
    }
    sample.set(PROBES, status.counts().probes());
    sample.set(CHECKS, status.counts().checks());
    sample.set(REPORTS, status.counts().reports());
    sample.set(SUSPICIONS, status.counts().suspicions());
  }
}
