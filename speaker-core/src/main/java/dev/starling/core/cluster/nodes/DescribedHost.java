package dev.starling.core.cluster.nodes;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.hosts.ProbeOrder;
import dev.starling.core.step.hosts.ProbeTarget;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.election.ServiceIp;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's host, as its speaker last described it. {@link NodeRecords} keeps it after the speaker
 * has left the view or a merge has discarded its description. Without it this speaker could not
 * probe such a host, and would take its frames for those of a foreign machine.
 *
 * @param macs the MAC addresses of its links
 * @param addresses its address on each local link that it shares
 */
public record DescribedHost(String node, Set<MacAddress> macs, Map<String, ServiceIp> addresses) {
  /** Returns new probes of the host on each shared link. Only the first card to answer counts. */
  public SortedMap<String, WatchedHost> probes(ProbeOrder.Pace pace) {
    SortedMap<String, WatchedHost> probes = new TreeMap<>();
    addresses.forEach(
        (link, ip) -> {
          var target = new ProbeTarget.OnLink(link, ip, macs, ProbeTarget.Proof.SAME_CARD);
          probes.put(link, new WatchedHost(target, pace));
        });
    return probes;
  }

  public boolean hasMac(String mac) {
    return MacAddress.parse(mac).filter(macs::contains).isPresent();
  }
}
