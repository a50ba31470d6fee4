package dev.starling.core.cluster.nodes;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * Whether a node's IPs wait for its next speaker, and how. Each {@link NodeRecord} has exactly one
 * of three states, so a node cannot be in two kinds of wait at once.
 *
 * <p>With {@link None}, its IPs move as soon as it leaves the view. {@link InGrace}, it keeps them,
 * and its peers answer in its name. With a {@link MissedGrace}, the members do not agree that it
 * restarts, so its IPs at most stay free, and nobody answers. The package {@code absence.restart}
 * changes the state.
 */
public sealed interface Restart permits Restart.None, InGrace, MissedGrace {
  Restart NONE = new None();

  /** Its speaker runs, or has stopped for good. */
  record None() implements Restart {}

  /**
   * The node's last known state, copied when it left, because the member table then forgets it.
   *
   * @param planned false after a crash
   * @param addresses the node's address on the segment of each local link that it shares
   * @param held the IPs that it held until a failback
   */
  record Departure(
      String node,
      MemberId member,
      boolean planned,
      int graceMillis,
      Set<MacAddress> macs,
      SortedMap<String, ServiceIp> addresses,
      List<ServiceIp> held) {
    public Departure at(SortedMap<String, ServiceIp> present) {
      return new Departure(node, member, planned, graceMillis, macs, present, held);
    }

    public boolean hasMac(String mac) {
      return MacAddress.parse(mac).filter(macs::contains).isPresent();
    }
  }
}
