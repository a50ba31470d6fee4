package dev.starling.core.health.linkcheck;

import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides whether the host can reply on one link. Raw frames need no address, but the kernel does:
 * it loses the routes of a subnet together with its last address there.
 */
final class ReplyAddressCheck {
  private static final int LOST_MAX = 16;

  private SortedSet<Subnet> present = new TreeSet<>();
  private final SortedSet<Subnet> lost = new TreeSet<>();
  private SortedSet<Subnet> missing = new TreeSet<>();

  /**
   * Takes over the link's addresses.
   *
   * @param ofPeers the subnets that the peers have on this link, where a service names it
   */
  void update(List<LinkAddress> addresses, Collection<Subnet> ofPeers) {
    SortedSet<Subnet> next = new TreeSet<>();
    addresses.forEach(address -> next.add(address.subnet()));
    for (Subnet subnet : next) {
      // A subnet that is new means a renumbering, which makes up for what was lost.
      if (!present.contains(subnet) && !lost.contains(subnet)) {
        lost.removeIf(each -> each.first().isIpv6() == subnet.first().isIpv6());
      }
    }
    lost.addAll(present);
    lost.removeAll(next);
    while (lost.size() > LOST_MAX) {
      lost.removeLast();
    }
    present = next;
    missing = new TreeSet<>(lost);
    // This covers an address that was lost before the speaker started, or is from another VLAN.
    missing.addAll(ofPeers);
    missing.removeAll(present);
  }

  /** Returns the subnets in which the link has an address. */
  SortedSet<Subnet> present() {
    return present;
  }

  /** Returns the subnets in which the link should have an address and has none. */
  SortedSet<Subnet> missing() {
    return missing;
  }

  /** Returns the missing subnets that contain {@code ip}, or else the lost ones. */
  Collection<Subnet> missingFor(ServiceIp ip) {
    return contains(missing, ip)
        ? missing.stream().filter(subnet -> subnet.contains(ip)).toList()
        : lost;
  }

  /** Whether the link has or should have an address in a subnet of {@code ip}. */
  boolean isHomeOf(ServiceIp ip) {
    return contains(present, ip) || contains(missing, ip);
  }

  /** Whether the host cannot reply to the clients of {@code ip} on this link. */
  boolean fails(ServiceIp ip) {
    return contains(missing, ip)
        ? !contains(present, ip)
        : hasFamily(lost, ip) && !hasFamily(present, ip);
  }

  static boolean contains(Collection<Subnet> subnets, ServiceIp ip) {
    for (Subnet subnet : subnets) {
      if (subnet.contains(ip)) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasFamily(Collection<Subnet> subnets, ServiceIp ip) {
    return subnets.stream().anyMatch(subnet -> subnet.first().isIpv6() == ip.isIpv6());
  }
}
