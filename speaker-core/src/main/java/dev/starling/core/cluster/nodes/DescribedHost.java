package dev.starling.core.cluster.nodes;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import java.util.Map;
import java.util.Set;

/**
 * A node's host, as its speaker last described it. {@link NodeRecords} keeps it after the speaker
 * has left the view or a merge has discarded its description. Without it this speaker could not
 * probe such a host, and would take its frames for those of a foreign machine.
 *
 * @param macs the MAC addresses of its links
 * @param addresses its address on each local link that it shares
 */
public record DescribedHost(String node, Set<MacAddress> macs, Map<String, ServiceIp> addresses) {
  public boolean hasMac(String mac) {
    return MacAddress.parse(mac).filter(macs::contains).isPresent();
  }
}
