package dev.starling.speaker.announce.address;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostNetwork.Address;
import dev.starling.arpndp.link.HostNetwork.Lease;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Keeps the IPv4 leases on a card behind the host's own address. The kernel uses the first address
 * of a subnet as its source, and a lease becomes the first when a DHCP client replaces the host's.
 */
final class SourceOrder {
  private SourceOrder() {}

  /**
   * Returns the leases that precede the host's first address in their subnet, the last one first.
   *
   * @param all in the kernel's order
   */
  static List<Address> ahead(List<Address> all, Set<ServiceIp> ips) {
    List<Address> cards =
        all.stream()
            .filter(each -> each.ip() instanceof Inet4Address && !each.hostScope())
            .filter(each -> each.device() != HostNetwork.LOOPBACK)
            .toList();
    List<Address> own = new ArrayList<>();
    List<Address> first = new ArrayList<>();
    for (Address each : cards) {
      if (!each.leased()) {
        own.add(each);
      } else if (ips.contains(new ServiceIp(each.ip())) && !overlaps(each, own)) {
        first.add(each);
      }
    }
    return first.reversed().stream().filter(lease -> overlaps(lease, own)).toList();
  }

  private static boolean overlaps(Address lease, List<Address> own) {
    return own.stream()
        .filter(each -> each.device() == lease.device())
        .anyMatch(each -> covers(each, lease) || covers(lease, each));
  }

  private static boolean covers(Address one, Address other) {
    return new Subnet(new ServiceIp(one.ip()), one.prefixLength())
        .contains(new ServiceIp(other.ip()));
  }

  /**
   * Adds a lease again, which puts it last. Meanwhile the IP is on {@code lo}, so the kernel drops
   * neither its packets nor the routes that have it as their source.
   */
  static void moveBack(HostNetwork host, Address at, int seconds) throws IOException {
    var lease = new Lease(at.ip(), at.prefixLength(), at.device(), /* preferred= */ false);
    host.add(Lease.onLoopback(at.ip()), seconds);
    host.remove(lease);
    host.add(lease, seconds);
    host.remove(Lease.onLoopback(at.ip()));
  }
}
