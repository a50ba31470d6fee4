package dev.starling.speaker.core.restart;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Effect;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.StepEffects;
import dev.starling.speaker.core.time.Instants;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Probes the kernel of an absent node on one link. It counts unanswered probes and not time, so a
 * pause of this speaker is no silence of the host. Times are those of the listening clock.
 */
final class HostMonitor {
  static final long INTERVAL_NANOS = 20_000_000L;
  static final long RETRY_NANOS = 10_000_000L;

  private final String link;
  private final ServiceIp target;
  private final Set<MacAddress> macs;
  private @Nullable MacAddress mac;
  private long dueNanos;
  private int unanswered;

  /**
   * Creates a monitor whose first probe is due.
   *
   * @param macs those of the node's cards; a reply from another one is a proxy's or a stranger's
   */
  HostMonitor(String link, ServiceIp target, Set<MacAddress> macs, long nowNanos) {
    this.link = link;
    this.target = target;
    this.macs = macs;
    dueNanos = nowNanos;
  }

  /** Returns the MAC address that has answered, or null. */
  @Nullable MacAddress mac() {
    return mac;
  }

  /** Takes a reply, and returns whether it is the host's. */
  boolean answered(Event.ProbeAnswered reply, long nowNanos) {
    if (!reply.target().equals(target)
        || !(mac == null ? macs.contains(reply.mac()) : reply.mac().equals(mac))) {
      return false;
    }
    mac = reply.mac();
    unanswered = 0;
    dueNanos = nowNanos + INTERVAL_NANOS;
    return true;
  }

  /** Whether {@code limit} probes in a row have had their time and no reply. */
  boolean isSilent(int limit, long nowNanos) {
    return unanswered >= limit && Instants.hasCome(dueNanos, nowNanos);
  }

  void probe(long nowNanos, StepEffects out) {
    if (Instants.hasCome(dueNanos, nowNanos)) {
      unanswered++;
      dueNanos = nowNanos + RETRY_NANOS;
      out.frame(new Effect.ProbeLink(link, target, mac));
    }
  }

  long deadlineNanos() {
    return dueNanos;
  }
}
