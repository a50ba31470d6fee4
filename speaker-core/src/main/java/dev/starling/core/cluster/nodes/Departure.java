package dev.starling.core.cluster.nodes;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * The last known state of a node whose speaker restarts. It is copied when the node leaves the
 * view, because the member table then forgets it.
 *
 * @param planned false after a crash
 * @param addresses the node's address on the segment of each local link that it shares
 * @param held the IPs that it held until a failback
 */
public record Departure(
    String node,
    MemberId member,
    boolean planned,
    int graceMillis,
    Set<MacAddress> macs,
    SortedMap<String, ServiceIp> addresses,
    List<ServiceIp> held) {

  public boolean hasMac(String mac) {
    return MacAddress.parse(mac).filter(macs::contains).isPresent();
  }
}
