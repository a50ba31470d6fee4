package dev.starling.arpndp.link;

import dev.starling.arpndp.wire.MacAddress;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads an interface from sysfs in 0.1 ms. libpcap's list takes 1 s and is incomplete. */
final class InterfaceFiles {
  private static final int IFF_UP = 0x1;
  private static final int IFF_NOARP = 0x80;
  private static final int IFF_MASTER = 0x400;

  private final Path root;
  private final Content content;

  interface Content {
    String of(Path file) throws IOException;
  }

  InterfaceFiles(Path root) {
    this(root, Files::readString);
  }

  InterfaceFiles(Path root, Content content) {
    this.root = root;
    this.content = content;
  }

  /**
   * Whether the interface still matches {@code known}, ignoring the MTU and the IP addresses. Costs
   * half as much as {@link #read}.
   */
  boolean looksLike(LinkInfo known) {
    Path files = root.resolve(known.name());
    if (number(files, "ifindex", 10) != known.index()) {
      return false;
    }
    if (!known.present()) {
      return true;
    }
    int flags = number(files, "flags", 16);
    // The kernel counts each change of the carrier, so that the carrier itself need not be read.
    return isUp(flags) == known.up()
        && hasNoArp(flags) == known.noArp()
        && number(files, "carrier_changes", 10) == known.carrierChanges()
        && Objects.equals(mac(files), known.mac())
        && portOf(files).equals(known.portOf());
  }

  /** Whether the carrier has stayed as {@code known} says. For a card it reads one file. */
  boolean hasSameCarrier(LinkInfo known, Path card) {
    Path files = root.resolve(known.name());
    return number(files, "carrier_changes", 10) == known.carrierChanges()
        && (card.equals(files) || hasCarrier(files, card) == known.carrier());
  }

  /**
   * Returns the folder of the card whose carrier must be polled for this link, or null. The kernel
   * may delay a card's event, and a VLAN or macvlan on it changes only with that event. It sends a
   * veth's at once (linkwatch_urgent_event in Linux's net/core/link_watch.c).
   */
  @Nullable Path cardToPoll(LinkInfo link) {
    return link.up() ? cardOf(root.resolve(link.name())) : null;
  }

  private @Nullable Path cardOf(Path files) {
    int linked = number(files, "iflink", 10);
    if (linked == number(files, "ifindex", 10)) {
      return files;
    }
    try (DirectoryStream<Path> lower = Files.newDirectoryStream(files, "lower_*")) {
      for (Path each : lower) {
        if (number(each, "ifindex", 10) == linked) {
          return cardOf(each);
        }
      }
    } catch (IOException | DirectoryIteratorException _) {
      // The interface has gone, which has an event of its own.
    }
    return null;
  }

  private boolean hasCarrier(Path files, @Nullable Path card) {
    return number(files, "carrier", 10) == 1
        && (card == null || card.equals(files) || number(card, "carrier", 10) == 1);
  }

  /** Reads the interface's current state. The caller supplies its addresses. */
  LinkInfo read(String name, List<LinkInfo.Assigned> addresses) {
    Path files = root.resolve(name);
    int index = number(files, "ifindex", 10);
    if (index == 0) {
      return LinkInfo.absent(name);
    }
    int flags = number(files, "flags", 16);
    // Read the counter before the carrier, so that the next poll detects a change in between.
    int carrierChanges = number(files, "carrier_changes", 10);
    return new LinkInfo(
        name,
        true,
        index,
        isUp(flags),
        hasCarrier(files, cardOf(files)),
        carrierChanges,
        mac(files),
        hasNoArp(flags),
        portOf(files),
        number(files, "mtu", 10),
        addresses);
  }

  private static boolean isUp(int flags) {
    return (flags & IFF_UP) != 0;
  }

  private static boolean hasNoArp(int flags) {
    return (flags & IFF_NOARP) != 0;
  }

  /**
   * Returns the interface's bond or bridge, or an empty string. A VRF does not count, because it
   * only affects routing. A VRF has no DEVTYPE, so it is recognised as a master without ARP.
   */
  String portOf(Path files) {
    Path master = files.resolve("master");
    // Avoid isSymbolicLink, which throws and catches an exception for each missing file.
    if (!Files.exists(master)) {
      return "";
    }
    int flags = number(master, "flags", 16);
    if ((flags & IFF_MASTER) != 0 && hasNoArp(flags)) {
      return "";
    }
    try {
      return String.valueOf(Files.readSymbolicLink(master).getFileName());
    } catch (IOException e) {
      // The interface has just left its master.
      return "";
    }
  }

  private @Nullable MacAddress mac(Path files) {
    return MacAddress.parse(text(files, "address")).filter(MacAddress::isUnicast).orElse(null);
  }

  /** Returns the interface's IP addresses, sorted as strings. */
  static List<LinkInfo.Assigned> addresses(String name) {
    try {
      NetworkInterface networkInterface = NetworkInterface.getByName(name);
      return networkInterface == null
          ? List.of()
          : networkInterface.getInterfaceAddresses().stream()
              .filter(it -> !it.getAddress().equals(Placeholders.ADDRESS))
              .map(own -> new LinkInfo.Assigned(own.getAddress(), own.getNetworkPrefixLength()))
              .sorted(Comparator.comparing(own -> own.address().getHostAddress()))
              .toList();
    } catch (SocketException e) {
      // The interface went away between two system calls; the next poll says so.
      return List.of();
    }
  }

  /** Returns 0 for a missing or unreadable file, such as the carrier of a link that is down. */
  private int number(Path files, String file, int radix) {
    String text = text(files, file);
    try {
      return Integer.parseInt(text.startsWith("0x") ? text.substring(2) : text, radix);
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  private String text(Path files, String file) {
    try {
      return content.of(files.resolve(file)).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
