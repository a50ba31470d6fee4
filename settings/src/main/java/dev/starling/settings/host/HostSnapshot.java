package dev.starling.settings.host;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostNetwork.Address;
import dev.starling.arpndp.link.HostNetwork.Device;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The host's links, by index, and addresses at one moment. */
public record HostSnapshot(
    SortedMap<Integer, Device> devices, Map<ServiceIp, List<Address>> addresses) {
  public static HostSnapshot read(HostNetwork host) throws IOException {
    SortedMap<Integer, Device> devices = new TreeMap<>();
    host.devices().forEach(device -> devices.put(device.index(), device));
    return new HostSnapshot(
        devices,
        host.addresses().stream()
            .filter(address -> devices.containsKey(address.device()))
            .collect(
                Collectors.groupingBy(
                    address -> new ServiceIp(address.ip()), HashMap::new, Collectors.toList())));
  }

  public List<Address> of(ServiceIp ip) {
    return addresses.getOrDefault(ip, List.of());
  }

  /** Whether the link with this index has the IP. */
  public boolean isOn(ServiceIp ip, int device) {
    for (Address address : of(ip)) {
      if (address.device() == device) {
        return true;
      }
    }
    return false;
  }

  /** Returns the addresses that a speaker has added. */
  public List<Address> managedAddresses(ServiceIp ip) {
    return of(ip).stream().filter(Address::managed).toList();
  }

  /** Returns the links on which the IP is, but for a speaker's own address. */
  public List<Device> foreign(ServiceIp ip) {
    return of(ip).stream().filter(address -> !address.managed()).map(this::device).toList();
  }

  /** Returns the names of all links that have the IP. */
  public List<String> links(ServiceIp ip) {
    return of(ip).stream().map(address -> device(address).name()).distinct().toList();
  }

  public String nameOf(int device) {
    return Objects.requireNonNull(devices.get(device)).name();
  }

  private Device device(Address address) {
    return Objects.requireNonNull(devices.get(address.device()));
  }
}
