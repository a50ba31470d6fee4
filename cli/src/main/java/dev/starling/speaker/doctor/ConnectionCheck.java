package dev.starling.speaker.doctor;

import dev.starling.netfilter.Obstacle;
import dev.starling.speaker.config.SpeakerSettings;
import dev.starling.speaker.host.HostFaults;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Judges whether this host can keep connections. Failover works without, so nothing fails. */
public final class ConnectionCheck {
  private ConnectionCheck() {}

  /** Whether the file asks for a drain or a reset. */
  public static boolean applies(SpeakerSettings config) {
    return config.kubernetes() != null
        ? config.connections().isOn()
        : config.services().stream().anyMatch(it -> it.connections().isOn());
  }

  /** Whether the speaker drains an IP, which on Kubernetes an annotation may ask for. */
  public static boolean applies(SpeakerView view) {
    return view.self().drainCoverage() != null;
  }

  /** Judges what the doctor's own process has found, in place of a speaker. */
  public static Finding ofKernel(@Nullable Obstacle obstacle) {
    if (obstacle == null) {
      return Topic.CONNECTIONS.pass("The kernel can keep connections.");
    }
    return obstacle == Obstacle.NO_NET_ADMIN
        ? Topic.CONNECTIONS.skipped("Asking the kernel needs CAP_NET_ADMIN; run as root.")
        : Topic.CONNECTIONS.warning(obstacle.message(), obstacle.remedy());
  }

  /** Warns of a conntrack table that is nearly full. An unknown number is negative. */
  public static List<Finding> ofTable(long entries, long max) {
    String fix = "sysctl -w net.netfilter.nf_conntrack_max=" + 2 * max;
    return HostFaults.conntrackTable(entries, max).stream()
        .map(it -> Topic.CONNECTIONS.warning(it.message(), it.remedy()).fixedBy(fix))
        .toList();
  }
}
