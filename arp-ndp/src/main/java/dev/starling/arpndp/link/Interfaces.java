package dev.starling.arpndp.link;

import dev.starling.arpndp.wire.MacAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

public final class Interfaces {
  /** The maximum number of interfaces to scan. Each Pod on a node adds one. */
  private static final int LIMIT = 4_096;

  private static final Path SYSFS = Path.of("/sys/class/net");
  private static final String ETHERNET = "1";

  private Interfaces() {}

  /** Lists the Ethernet interfaces, up or down, except bond and bridge ports; 0.1 ms each. */
  public static SortedSet<String> ethernet() {
    return ethernet(SYSFS);
  }

  static SortedSet<String> ethernet(Path sysfs) {
    SortedSet<String> names = new TreeSet<>();
    InterfaceFiles interfaceFiles = new InterfaceFiles(sysfs);
    try (DirectoryStream<Path> all = Files.newDirectoryStream(sysfs)) {
      int looked = 0;
      for (Path files : all) {
        if (looked++ < LIMIT && isEthernet(files) && interfaceFiles.portOf(files).isEmpty()) {
          names.add(String.valueOf(files.getFileName()));
        }
      }
    } catch (IOException e) {
      // Without sysfs no interface could be watched anyway.
      return names;
    }
    return names;
  }

  /**
   * Sorts interfaces by how likely they are to face clients: first those with an address that is
   * not link-local, then those with a carrier, then the rest. Takes about 0.1 ms for each.
   */
  public static List<String> likeliestFirst(SortedSet<String> names) {
    return likeliestFirst(SYSFS, names, addressed());
  }

  static List<String> likeliestFirst(Path sysfs, SortedSet<String> names, Set<String> addressed) {
    SortedMap<Integer, List<String>> ranks = new TreeMap<>();
    for (String name : names) {
      int withoutAddress = hasCarrier(sysfs.resolve(name)) ? 1 : 2;
      int rank = addressed.contains(name) ? 0 : withoutAddress;
      ranks.computeIfAbsent(rank, _ -> new ArrayList<>()).add(name);
    }
    return ranks.values().stream().flatMap(List::stream).toList();
  }

  /* List all interfaces once, because each JDK lookup by name scans them all. */
  private static Set<String> addressed() {
    try {
      return NetworkInterface.networkInterfaces()
          .filter(link -> link.inetAddresses().anyMatch(ip -> !ip.isLinkLocalAddress()))
          .map(NetworkInterface::getName)
          .collect(Collectors.toSet());
    } catch (SocketException e) {
      return Set.of();
    }
  }

  private static boolean hasCarrier(Path files) {
    try {
      return Files.readString(files.resolve("carrier")).strip().equals("1");
    } catch (IOException e) {
      // The carrier file is unreadable while the interface is down.
      return false;
    }
  }

  /**
   * Returns an error if no interface has an address, or if sysfs shows the wrong MAC address for
   * the interface with {@code address}. A process that enters a network namespace may keep the /sys
   * of another one, and would then announce wrong MAC addresses.
   */
  public static Optional<String> fault(InetAddress address) {
    if (!anyHasAnAddress()) {
      // JGroups fails to load its classes on such a host.
      return Optional.of(
          "no network interface has an address; run 'ip link set lo up', and start again");
    }
    try {
      NetworkInterface found = NetworkInterface.getByInetAddress(address);
      byte[] octets = found == null ? null : found.getHardwareAddress();
      return octets == null || octets.length != MacAddress.LENGTH
          ? Optional.empty()
          : fault(SYSFS, found.getName(), MacAddress.read(octets, 0));
    } catch (SocketException e) {
      // The interface has just vanished; the link watcher reports that.
      return Optional.empty();
    }
  }

  private static boolean anyHasAnAddress() {
    try {
      return NetworkInterface.getNetworkInterfaces().hasMoreElements();
    } catch (SocketException _) {
      return false;
    }
  }

  static Optional<String> fault(Path sysfs, String name, MacAddress mac) {
    Path files = sysfs.resolve(name);
    String read;
    try {
      if (!type(files).equals(ETHERNET)) {
        // Java reports six bytes for any hardware address, so only Ethernet can be compared.
        return Optional.empty();
      }
      read = Files.readString(files.resolve("address")).strip();
    } catch (IOException e) {
      read = "none";
    }
    return read.equals(mac.toString())
        ? Optional.empty()
        : Optional.of(
            ("%s shows another network namespace: the MAC address of %s is %s there, and %s here;"
                    + " mount a sysfs of this namespace")
                .formatted(sysfs, name, read, mac));
  }

  private static boolean isEthernet(Path files) {
    try {
      return type(files).equals(ETHERNET);
    } catch (IOException e) {
      // The interface has just vanished, or the entry is a plain file such as bonding_masters.
      return false;
    }
  }

  private static String type(Path files) throws IOException {
    return Files.readString(files.resolve("type")).strip();
  }

  /** Returns the present state of one interface. */
  public static LinkInfo read(String name) {
    return new InterfaceFiles(SYSFS).read(name, InterfaceFiles.addresses(name));
  }
}
