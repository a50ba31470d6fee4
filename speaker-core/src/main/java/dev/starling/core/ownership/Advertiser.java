package dev.starling.core.ownership;

import dev.starling.election.ServiceIp;
import java.util.function.Predicate;

/** A part that makes the owned IPs reachable by one method, such as ARP and NDP. */
public interface Advertiser extends ElectionPart {
  /** Returns an immutable test for the IPs that this part advertises while there is a lease. */
  Predicate<ServiceIp> advertised();
}
