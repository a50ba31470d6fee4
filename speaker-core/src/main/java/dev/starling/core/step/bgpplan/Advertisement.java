package dev.starling.core.step.bgpplan;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.model.Export;

/**
 * One way to announce the IPs of a service.
 *
 * @param lengthV4 the length of the prefix that is announced for an IPv4 address
 */
public record Advertisement(int lengthV4, int lengthV6, Export export) {
  /** Host routes to every peer. */
  public static final Advertisement PLAIN = new Advertisement(32, 128, Export.PLAIN);

  public Advertisement {
    if (lengthV4 < 0 || lengthV4 > 32 || lengthV6 < 0 || lengthV6 > 128) {
      throw new IllegalArgumentException(
          "an aggregation length is at most 32 for IPv4 and 128 for IPv6");
    }
  }

  public Subnet prefixOf(ServiceIp ip) {
    return new Subnet(ip, ip.isIpv6() ? lengthV6 : lengthV4);
  }
}
