package dev.starling.core.step.hosts;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.time.Delays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The evidence on one host that one part has asked for. The host is probed while a {@link
 * HostEvidence.Reader} follows it. Silence is counted in probes and not in time, so a pause of this
 * speaker is no silence of the host.
 */
public final class WatchedHost {
  /** The pace for a host in a grace, whose death must be noticed within the timeout. */
  public static final ProbeOrder.Pace IN_GRACE =
      new ProbeOrder.Pace(Delays.PROBE_GAP_NANOS, 2 * Delays.PROBE_GAP_NANOS);

  final ProbeTarget target;
  final ProbeOrder.Pace pace;
  private ProbeTally last = ProbeTally.NONE;
  private long forgiven;
  private boolean justReplied;
  private boolean justFoundMac;

  public WatchedHost(ProbeTarget target, ProbeOrder.Pace pace) {
    this.target = target;
    this.pace = pace;
  }

  /** Returns how many misses of a host {@link #IN_GRACE} mean that it is dead. */
  public static int missesWithin(long timeoutNanos) {
    // A third of the timeout is left for the wait until the first probe and for the claim.
    return Math.clamp(timeoutNanos * 2 / 3 / IN_GRACE.waitNanos(), 1, 1_000);
  }

  /** Takes the results of an event, which has none for this host if {@code next} is null. */
  void observed(@Nullable ProbeTally next) {
    justReplied = next != null && next.replies() != last.replies();
    justFoundMac = next != null && !Objects.equals(next.mac(), last.mac());
    forgiven = justReplied ? 0 : forgiven;
    last = next == null ? last : next;
  }

  /** Returns the MAC address that has answered, or null. */
  public @Nullable MacAddress mac() {
    return last.mac();
  }

  /** Whether the last {@code Event.HostsProbed} has brought a reply of this host. */
  public boolean hasJustReplied() {
    return justReplied;
  }

  /** Whether that reply has shown a new MAC address. It may be a switch's, to a broadcast. */
  public boolean hasJustFoundMac() {
    return justFoundMac;
  }

  /** Whether the host itself has replied. The first reply, to a broadcast, may be a switch's. */
  public boolean hasAnsweredUnicast() {
    return last.replies() > 1;
  }

  /** Whether the last probe that has ended had a reply. */
  public boolean answers() {
    return last.replies() > 0 && last.misses() == 0;
  }

  /** Returns how many probes in a row have had their time and no reply, and are not forgiven. */
  public long misses() {
    return last.misses() - forgiven;
  }

  /** Forgets the misses so far, which this node's own outage may have caused. */
  public void forgive() {
    forgiven = last.misses();
  }
}
