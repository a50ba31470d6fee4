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
import org.jetbrains.annotations.ApiStatus.Internal;

/** The interfaces that this host has. */
public final class Interfaces {
  /** Interfaces looked at, at most: a node of a hundred pods has a hundred of theirs. */
  private static final int LIMIT = 4_096;

  private static final Path SYSFS = Path.of("/sys/class/net");
  private static final String ETHERNET = "1";

  private Interfaces() {}

  /**
   * The names of the Ethernet interfaces that speak for themselves: not of the ports of a bond or a
   * bridge. Up or down. Some 0.1 ms for each.
   */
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
      // Without a sysfs there is nothing that could be watched, either.
      return names;
    }
    return names;
  }

  /**
   * The same names, the likelier to lead to a segment of hosts the earlier: with an IP address that
   * is no link-local one, then with a carrier, then the others. A tenth of a millisecond for each.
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

  /* All at one go: the JDK looks through all of them for each that it is asked for. */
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
      // That of an interface that is down cannot be read.
      return false;
    }
  }

  /**
   * What is wrong with all that is read of interfaces here, seen at the one that has {@code
   * address}; empty if nothing is. A process that has entered a network namespace may still have
   * the /sys of another one. With the hardware addresses from there its frames would mislead the
   * whole segment.
   */
  public static Optional<String> fault(InetAddress address) {
    if (!anyHasAnAddress()) {
      // JGroups cannot load its classes then.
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
      // It has just gone; whoever watches it tells.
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
        // Java tells six bytes of every hardware address, whatever its length.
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
      // It went away while it was looked at, or is a file that is no interface: bonding_masters.
      return false;
    }
  }

  private static String type(Path files) throws IOException {
    return Files.readString(files.resolve("type")).strip();
  }

  /** Returns the present state of one interface. */
  @Internal
  public static LinkInfo read(String name) {
    return new InterfaceFiles(SYSFS).read(name, InterfaceFiles.addresses(name));
  }
}
