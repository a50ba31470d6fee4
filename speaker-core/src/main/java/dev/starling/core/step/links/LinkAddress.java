package dev.starling.core.step.links;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;

/** An address of a link, with the prefix length of its subnet. */
public record LinkAddress(ServiceIp ip, Subnet subnet) {
  /**
   * Creates an address.
   *
   * @throws IllegalArgumentException if the family has no prefix of that length
   */
  public LinkAddress(ServiceIp ip, int prefixLength) {
    this(ip, new Subnet(ip, prefixLength));
  }

  /** Whether the subnet has no room for a neighbour. */
  public boolean isHostRoute() {
    return subnet.length() == (ip.isIpv6() ? 128 : 32);
  }

  /** Whether the address is valid on its link only, and so tells nothing of the network. */
  public boolean isLinkLocal() {
    return ip.address().isLinkLocalAddress();
  }
}
