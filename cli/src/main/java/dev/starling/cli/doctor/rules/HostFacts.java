package dev.starling.cli.doctor.rules;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.LinkInfo;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/**
 * The network of this host.
 *
 * @param links every interface that a check may need, by name
 * @param arpOfAll the ARP sysctls of {@code all}
 */
public record HostFacts(
    Map<String, LinkInfo> links,
    Map<String, List<Subnet>> subnets,
    List<HostNetwork.Device> devices,
    List<HostNetwork.Address> addresses,
    HostNetwork.Arp arpOfAll) {

  /** Returns the interfaces that have the address. */
  public List<String> linksWith(InetAddress ip) {
    return addresses.stream()
        .filter(address -> address.ip().equals(ip))
        .map(address -> nameOf(address.device()))
        .toList();
  }

  /** Returns the name of the interface with this index; empty if there is none. */
  public String nameOf(int index) {
    return devices.stream()
        .filter(device -> device.index() == index)
        .map(HostNetwork.Device::name)
        .findFirst()
        .orElse("");
  }

  /** Whether the IP is in a subnet of the interface. */
  public boolean isOnLink(ServiceIp ip, String link) {
    return subnets.getOrDefault(link, List.of()).stream().anyMatch(net -> net.contains(ip));
  }
}
