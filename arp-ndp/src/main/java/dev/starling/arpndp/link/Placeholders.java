package dev.starling.arpndp.link;

import dev.starling.arpndp.link.HostNetwork.ManagedAddress;
import dev.starling.arpndp.netlink.NetlinkException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;

/**
 * Gives links without an IPv4 address a loopback one, because Linux treats a loose {@code
 * rp_filter} as strict on such a link. The address never appears on the wire.
 */
public record Placeholders(Netlink netlink) {
  public static final InetAddress ADDRESS = InetAddress.ofLiteral("127.146.0.1");

  /** Returns the indexes of the links that have the address. */
  public List<Integer> links() throws IOException {
    return netlink.allAddresses().stream()
        .filter(it -> it.ip().equals(ADDRESS) && it.device() != HostNetwork.LOOPBACK)
        .map(HostNetwork.Address::device)
        .toList();
  }

  public void add(int link) throws IOException {
    netlink.change(
        NetlinkRequests.add(on(link), RouteTable.FOREVER, false), NetlinkException.EEXIST);
  }

  public void remove(int link) throws IOException {
    netlink.change(NetlinkRequests.remove(on(link)), NetlinkException.EADDRNOTAVAIL);
  }

  private static ManagedAddress on(int link) {
    return new ManagedAddress(ADDRESS, 32, link, /* preferred= */ true);
  }
}
