package dev.starling.core.step.hosts;

import dev.starling.arpndp.wire.MacAddress;
import org.jspecify.annotations.Nullable;

/**
 * An order to keep probing one host.
 *
 * @param id unique within a speaker's life, so that no late result is taken for that of a new order
 * @param knownMac the host's MAC address, which spares the broadcast that would find it; or null
 */
public record ProbeOrder(long id, ProbeTarget target, Pace pace, @Nullable MacAddress knownMac) {
  public ProbeOrder(long id, ProbeTarget target, Pace pace) {
    this(id, target, pace, /* knownMac= */ null);
  }

  /**
   * How often a host is probed.
   *
   * @param waitNanos how long a probe waits for its reply; the next one follows a miss at once
   * @param restNanos the time from a reply to the next probe
   * @param standing whether the host is probed all the time, although it is believed to be well.
   *     The probes then cost one wake-up each, and only misses and the first two replies after one
   *     are reported
   */
  public record Pace(long waitNanos, long restNanos, boolean standing) {
    public Pace(long waitNanos, long restNanos) {
      this(waitNanos, restNanos, /* standing= */ false);
    }

    /** Returns the pace of a host that gets a probe in each interval. */
    public static Pace standing(long intervalNanos) {
      return new Pace(intervalNanos, 0, /* standing= */ true);
    }
  }
}
