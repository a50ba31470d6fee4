package dev.starling.speaker.announce.address;

import dev.starling.arpndp.link.HostNetwork.Address;
import dev.starling.arpndp.link.HostNetwork.Device;
import dev.starling.arpndp.link.HostNetwork.ManagedAddress;
import dev.starling.core.ServicePlan;
import dev.starling.core.announce.address.CardAddress;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.host.HostSnapshot;
import java.net.Inet6Address;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Selects where the speaker adds a service IP: on {@code lo}, or on which network cards. */
final class AddressPlaces {
  private final HostSnapshot host;
  private final Map<ServiceIp, List<ManagedAddress>> onCards = new HashMap<>();
  private final List<Address> own;

  AddressPlaces(HostSnapshot host, Map<ServiceIp, CardAddress> cards) {
    this.host = host;

    own =
        host.addresses().values().stream()
            .flatMap(List::stream)
            .filter(each -> !each.managed())
            .toList();
    // Choose the cards on a standby too, so that the JVM loads no classes during a failover.
    cards.forEach((ip, card) -> onCards.put(ip, choose(ip, card)));
  }

  /** Returns the addresses that the owner of {@code ip} must add; none if its cards are absent. */
  List<ManagedAddress> of(ServiceIp ip) {
    return onCards.getOrDefault(ip, List.of(ManagedAddress.onLoopback(ip.address())));
  }

  private List<ManagedAddress> choose(ServiceIp ip, CardAddress card) {
    List<Integer> named = named(ip, card);
    List<Integer> chosen = named.stream().filter(device -> hasSubnetOf(device, ip)).toList();
    if (chosen.isEmpty()) {
      chosen =
          Stream.concat(
                  named.stream().filter(device -> lacksOwnAddress(device, ip)), named.stream())
              .limit(1)
              .toList();
    }
    return chosen.stream()
        .map(
            device ->
                new ManagedAddress(
                    ip.address(), card.prefixLength(), device, lacksOwnAddress(device, ip)))
        .toList();
  }

  private List<Integer> named(ServiceIp ip, CardAddress card) {
    Set<String> names = new HashSet<>(card.links());
    if (names.contains(ServicePlan.ANY_LINK)) {
      List<String> bound = host.links(card.bind());
      // The IP stays where it is while a DHCP client replaces the bind address.
      names.addAll(bound.isEmpty() ? host.links(ip) : bound);
    }
    return host.devices().values().stream()
        .filter(device -> device.resolves() && names.contains(device.name()))
        .sorted(Comparator.comparing(Device::name))
        .map(Device::index)
        .toList();
  }

  private boolean hasSubnetOf(int device, ServiceIp ip) {
    return (ip.isIpv6() && ip.address().isLinkLocalAddress())
        || ownAddressesLike(device, ip)
            .anyMatch(
                each -> new Subnet(new ServiceIp(each.ip()), each.prefixLength()).contains(ip));
  }

  private boolean lacksOwnAddress(int device, ServiceIp ip) {
    return ownAddressesLike(device, ip).findAny().isEmpty();
  }

  /** Returns the host's own addresses on a link that have the family and scope of {@code ip}. */
  private Stream<Address> ownAddressesLike(int device, ServiceIp ip) {
    return own.stream()
        .filter(
            each ->
                each.device() == device
                    && each.prefixLength() <= (ip.isIpv6() ? 128 : 32)
                    && (each.ip() instanceof Inet6Address) == ip.isIpv6()
                    && each.ip().isLinkLocalAddress() == ip.address().isLinkLocalAddress());
  }

  static boolean matches(ManagedAddress place, Address address) {
    return place.device() == address.device() && place.prefixLength() == address.prefixLength();
  }
}
