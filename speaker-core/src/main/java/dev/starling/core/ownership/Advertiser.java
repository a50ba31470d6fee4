package dev.starling.core.ownership;

import dev.starling.election.ServiceIp;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A part that makes the owned IPs reachable by one method: ARP and NDP, BGP routes, or calls to a
 * provider.
 *
 * <p>The election only names owners, and knows none of these methods. The status asks every
 * advertiser whether it serves an IP. Otherwise it could only say that n1 has won the IP, and would
 * show as served an IP for which n1 sends nothing.
 */
public interface Advertiser extends ElectionPart {
  /**
   * Returns an immutable test for the IPs that this part advertises, unless the speaker has lost
   * its lease, its right to answer.
   */
  Predicate<ServiceIp> advertised();

  /** Sets the IPs that this part must not advertise yet, although this node may own them. */
  void keepSilent(Set<ServiceIp> ips);
}
