package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.CommandScheduler;
import dev.starling.core.health.HostState;
import dev.starling.core.health.StateChange;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.health.Hooks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What {@code onStateChange} reports on one host, and whether that is true. */
final class MixedStates {
  /** After this many reports, the next may wait for the pace. */
  private static final int BURST = 8;

  private static final long PACE_NANOS = 10_000_000_000L;

  private final MixedHost host;
  private final Cluster cluster;

  /** By service. It stands for the state file too, so only a power cut clears it. */
  private final Map<String, HostState> reported = new HashMap<>();

  private final Map<String, Integer> counts = new HashMap<>();
  private final Map<String, Long> lastNanos = new HashMap<>();

  MixedStates(MixedHost host, Cluster cluster) {
    this.host = host;
    this.cluster = cluster;
  }

  HostState get(String service) {
    return reported.getOrDefault(service, HostState.STOPPED);
  }

  void cutPower() {
    reported.clear();
  }

  /** Runs the commands that are due. They take no time, and so shift no other event. */
  void run(CommandScheduler<Hooks> commands) {
    for (var report : commands.reports(cluster.nowNanos())) {
      String service = report.service().name();
      StateChange change = report.change();
      cluster.say(
          "%s reports %s as %s: %s %s"
              .formatted(host, service, change.to().word(), change.reason(), change.peer())
              .strip());
      if (change.to() == HostState.OWNER && change.reason().matches("moved|failover")) {
        assertThat(change.peer()).as("the previous owner on " + host).isNotEmpty();
      }
      assertThat(change.from()).as("the old state on " + host).isEqualTo(get(service));
      if (change.from() == change.to()) {
        assertThat(change.reason()).as("a report of no change").isIn("flapping", "start");
      }
      reported.put(service, change.to());
      counts.merge(service, 1, Integer::sum);
      lastNanos.put(service, cluster.nowNanos());
      commands.ended(report);
    }
  }

  /** Checks that the last report of each service matches what the clients and the checks find. */
  void checkAtRest(List<ServiceSettings> services) {
    if (!host.isChecking() || !host.isConnected()) {
      return;
    }
    for (ServiceSettings service : services) {
      if (service.hooks().onStateChange() != null && !mayBePaced(service.name())) {
        assertThat(get(service.name()))
            .as("the reported state of %s on %s", service.name(), host)
            .isEqualTo(truth(service));
      }
    }
  }

  private boolean mayBePaced(String service) {
    return counts.getOrDefault(service, 0) >= BURST
        && cluster.nowNanos() - lastNanos.getOrDefault(service, 0L)
            <= PACE_NANOS + CommandScheduler.TICK_NANOS;
  }

  private HostState truth(ServiceSettings service) {
    String mac = cluster.segment.macOf(host.index);
    boolean owns = service.ips().stream().anyMatch(ip -> cluster.segment.given(ip).contains(mac));
    return owns ? HostState.OWNER : host.sick ? HostState.FAULTY : HostState.STANDBY;
  }
}
