package dev.starling.core.cluster.nodes;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Probes the kernel of a peer on one link, by ARP or NDP, and counts the unanswered probes.
 *
 * <p>When n1's speaker restarts or stalls, n1 keeps its IPs only while its host runs. These probes
 * show that. Without them a power cut in that time would leave the IPs dead for the rest of the
 * grace ({@code RestartSimTest.aPowerCutDuringTheGraceCostsNoMoreThanAnyOther}). The first reply
 * also gives the MAC address with which this speaker answers in n1's name.
 *
 * <p>The monitor counts probes and not time, so a pause of this speaker is no silence of the host.
 * Times are those of the {@code ListeningClock}, which leaves out the time in which the loop was
 * busy.
 */
public final class HostMonitor {
  /** A shorter silence may be a late capture thread. */
  private static final long SILENCE_MIN_NANOS = 4 * Delays.PROBE_GAP_NANOS;

  private final String link;
  private final ServiceIp target;
  private final Set<MacAddress> macs;
  private final long gapNanos;
  private @Nullable MacAddress mac;
  private long dueNanos;
  private int unanswered;

  /**
   * Creates a monitor whose first probe is due.
   *
   * @param macs those of the node's cards; a reply from another one is from a proxy or a foreign
   *     host
   * @param gapNanos the wait for a reply; the next probe follows a reply after twice that
   */
  public HostMonitor(
      String link, ServiceIp target, Set<MacAddress> macs, long gapNanos, long nowNanos) {
    this.gapNanos = gapNanos;
    this.link = link;
    this.target = target;
    this.macs = macs;
    dueNanos = nowNanos;
  }

  /** Returns how many unanswered probes in a row mean a dead host. */
  public static int missesWithin(long timeoutNanos, long gapNanos) {
    // A third of the timeout is left for the wait until the first probe and for the claim.
    return Math.clamp(Math.max(timeoutNanos * 2 / 3, SILENCE_MIN_NANOS) / gapNanos, 1, 1_000);
  }

  /** Returns the MAC address that has answered, or null. */
  public @Nullable MacAddress mac() {
    return mac;
  }

  /** Takes a reply, and returns whether it is the host's. */
  public boolean answered(Event.ProbeAnswered reply, long nowNanos) {
    if (!reply.target().equals(target)
        || !(mac == null ? macs.contains(reply.mac()) : reply.mac().equals(mac))) {
      return false;
    }
    mac = reply.mac();
    unanswered = 0;
    dueNanos = nowNanos + 2 * gapNanos;
    return true;
  }

  /** Whether {@code limit} probes in a row have had their time and no reply. */
  public boolean isSilent(int limit, long nowNanos) {
    return unanswered >= limit && Instants.hasCome(dueNanos, nowNanos);
  }

  /** Like {@link #isSilent}, but it stays true while the next probe is under way. */
  public boolean hasMissed(int limit, long nowNanos) {
    return unanswered > limit || isSilent(limit, nowNanos);
  }

  /** Returns how many probes have been sent since the last reply. */
  public int unanswered() {
    return unanswered;
  }

  /** Forgets the unanswered probes, which this speaker's own outage may have caused. */
  void resetMisses() {
    unanswered = 0;
  }

  public void probe(long nowNanos, StepEffects out) {
    if (Instants.hasCome(dueNanos, nowNanos)) {
      unanswered++;
      dueNanos = nowNanos + gapNanos;
      out.frame(new Effect.ProbeLink(link, target, mac));
    }
  }

  public long deadlineNanos() {
    return dueNanos;
  }
}
