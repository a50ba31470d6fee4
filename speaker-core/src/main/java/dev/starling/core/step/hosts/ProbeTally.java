package dev.starling.core.step.hosts;

import dev.starling.arpndp.wire.MacAddress;
import org.jspecify.annotations.Nullable;

/**
 * All that the probes of one {@link ProbeOrder} have shown so far. It has totals, so that a busy
 * queue may drop any tally but the last.
 *
 * @param mac the MAC address that has replied, or null
 * @param replies how many probes have had a reply
 * @param misses how many probes since the last reply have had their full time and none
 */
public record ProbeTally(@Nullable MacAddress mac, long replies, long misses) {
  static final ProbeTally NONE = new ProbeTally(null, 0, 0);
}
