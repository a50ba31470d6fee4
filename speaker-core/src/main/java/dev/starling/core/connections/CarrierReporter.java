package dev.starling.core.connections;

import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.HolderReport.Flag;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.step.StepContext;
import dev.starling.election.ServiceIp;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link HolderReport}, in which this node tells its peers whose connections it carries.
 *
 * <p>Suppose that an IP has moved from n1 to n2, and n1 still serves a download. The election tells
 * n2 nothing about that. Only n1's report does: it lists the IP as draining, and gives the
 * addresses at which n1 takes forwarded packets. Without the report n2 would have no rule, and
 * would reset the download. See {@code ConnectionsSimTest.noPlannedMoveBreaksAConnection}.
 *
 * <p>A speaker that is not <i>ready</i> has yet to take over from its predecessor on this host. It
 * lists no drains, and the peers go on using the predecessor's last report.
 */
final class CarrierReporter {
  private final StepContext step;
  private final RingState ring;
  private final OwnHoldings own;
  private boolean restarting;

  CarrierReporter(StepContext step, RingState ring, OwnHoldings own) {
    this.step = step;
    this.ring = ring;
    this.own = own;
  }

  /**
   * Records that this speaker is about to restart, so that the peers prepare their rules for that.
   */
  void beginRestart() {
    restarting = true;
  }

  boolean isRestarting() {
    return restarting;
  }

  /** Returns the report, or null if no IP keeps connections. */
  @Nullable HolderReport build(boolean stopping) {
    if (own.ips().isEmpty()) {
      return null;
    }
    KernelReport.Support support = own.support();
    Set<Integer> draining = own.isReady() && support.forwards() ? drainingKeys() : new HashSet<>();
    Set<Integer> serving = new HashSet<>(ring.ranks().declared());
    serving.removeAll(draining);
    return new HolderReport(
        flags(stopping),
        List.copyOf(support.cards().values()),
        draining,
        serving,
        own.isReady() ? ring.peers().absences(step.viewNanos()) : List.of(),
        ring.ranks().aboveZero());
  }

  private Set<Flag> flags(boolean stopping) {
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    if (own.support().forwards() && !own.drainable().isEmpty()) {
      flags.add(Flag.FORWARDS);
    }
    if (own.support().resets()) {
      flags.add(Flag.RESETS);
    }
    if (own.isReady()) {
      flags.add(Flag.READY);
    }
    if (restarting || stopping) {
      flags.add(Flag.LEAVING);
    }
    if (stopping) {
      flags.add(Flag.STOPPING);
    }
    return flags;
  }

  private Set<Integer> drainingKeys() {
    Set<Integer> keys = new HashSet<>();
    for (ServiceIp each : ring.drains().all().keySet()) {
      KeptIp ip = own.ips().get(each);
      if (ip != null && ip.rule().drains()) {
        keys.add(ip.key());
      }
    }
    return keys;
  }
}
