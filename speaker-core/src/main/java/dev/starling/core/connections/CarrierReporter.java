package dev.starling.core.connections;

import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.ring.LocalDrains;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.connections.ring.Ranks;
import dev.starling.core.step.StepContext;
import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds the report in which this node tells its peers whose connections it carries. */
final class CarrierReporter {
  private final StepContext step;
  private final Map<ServiceIp, KeptIp> ips;
  private final LocalDrains drains;
  private final Ranks ranks;
  private final PeerHolders peers;
  private boolean restarting;

  /** Follows the map {@code ips}, which has the IPs that keep connections. */
  CarrierReporter(
      StepContext step,
      Map<ServiceIp, KeptIp> ips,
      LocalDrains drains,
      Ranks ranks,
      PeerHolders peers) {
    this.step = step;
    this.ips = ips;
    this.drains = drains;
    this.ranks = ranks;
    this.peers = peers;
  }

  void beginRestart() {
    restarting = true;
  }

  boolean isRestarting() {
    return restarting;
  }

  /**
   * Returns the report, or null if no IP keeps connections.
   *
   * @param ready whether this speaker has taken over its predecessor's rules
   */
  @Nullable HolderReport build(KernelReport.Support support, boolean ready, boolean stopping) {
    if (ips.isEmpty()) {
      return null;
    }
    Set<Integer> draining = ready && support.forwards() ? drainingKeys() : new HashSet<>();
    Set<Integer> serving = new HashSet<>(ranks.declared());
    serving.removeAll(draining);
    return new HolderReport(
        support.forwards() && ips.values().stream().anyMatch(it -> it.rule().drains()),
        support.resets(),
        ready,
        restarting || stopping,
        stopping,
        List.copyOf(support.cards().values()),
        draining,
        serving,
        ready ? peers.absences(step.viewNanos()) : List.of(),
        ranks.aboveZero());
  }

  private Set<Integer> drainingKeys() {
    Set<Integer> keys = new HashSet<>();
    for (ServiceIp each : drains.all().keySet()) {
      KeptIp ip = ips.get(each);
      if (ip != null && ip.rule().drains()) {
        keys.add(ip.key());
      }
    }
    return keys;
  }
}
