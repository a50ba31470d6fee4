package dev.starling.settings.host;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.io.IOException;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the subnets of all interfaces, including those that the speaker has not opened. */
public final class HostSubnets {
  private HostSubnets() {}

  /** Returns the subnets of this host; none if they cannot be read. */
  public static List<Subnet> all() {
    try {
      return byInterface().values().stream().flatMap(List::stream).toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  /** Returns the subnets of each interface but the loopback, without host routes. */
  public static SortedMap<String, List<Subnet>> byInterface() throws IOException {
    SortedMap<String, List<Subnet>> subnets = new TreeMap<>();
    for (NetworkInterface link : NetworkInterface.networkInterfaces().toList()) {
      for (InterfaceAddress own : link.getInterfaceAddresses()) {
        ServiceIp ip = new ServiceIp(own.getAddress());
        int length = own.getNetworkPrefixLength();
        // The service IPs themselves are on lo, or are host routes.
        if (!link.isLoopback() && length >= 0 && length < (ip.isIpv6() ? 128 : 32)) {
          subnets
              .computeIfAbsent(link.getName(), _ -> new ArrayList<>())
              .add(new Subnet(ip, length));
        }
      }
    }
    return subnets;
  }
}
