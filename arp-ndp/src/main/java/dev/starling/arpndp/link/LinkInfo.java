package dev.starling.arpndp.link;

import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A network interface at one moment. Two that are not equal are a change worth an event.
 *
 * @param name the interface's name
 * @param present false if there is none of that name; then all else is zero, false or empty
 * @param index the kernel's number; another number is another interface, also under the same name
 * @param up whether the administrator has it up (IFF_UP)
 * @param carrier whether there is something at the other end of the cable
 * @param carrierChanges how often the carrier came or went: tells a flap shorter than a poll
 * @param mac its Ethernet address, or null if it has none
 * @param noArp whether ARP is off (IFF_NOARP), as on tunnels
 * @param portOf the bond or bridge that it is a port of, and that speaks for it; or empty
 * @param mtu the longest packet, in bytes without the Ethernet header
 * @param assigned its own IP addresses
 */
public record LinkInfo(
    String name,
    boolean present,
    int index,
    boolean up,
    boolean carrier,
    int carrierChanges,
    @Nullable MacAddress mac,
    boolean noArp,
    String portOf,
    int mtu,
    List<Assigned> assigned) {
  /** What the kernel calls the master of each port of Open vSwitch; always down, and no bridge. */
  private static final String OPEN_VSWITCH = "ovs-system";

  /** Copies the list. */
  public LinkInfo {
    assigned = List.copyOf(assigned);
  }

  /** An address of an interface, and the length in bits of its subnet's prefix. */
  public record Assigned(InetAddress address, int prefixLength) {}

  /** Its own IP addresses without their subnets, the source of witness probes. */
  public List<InetAddress> addresses() {
    return assigned.stream().map(Assigned::address).toList();
  }

  /** There is no interface of this name. */
  public static LinkInfo absent(String name) {
    return new LinkInfo(name, false, 0, false, false, 0, null, false, "", 0, List.of());
  }

  /** Whether service IPs may be announced and answered for here. */
  public boolean usable() {
    return canBeOpened() && carrier;
  }

  /**
   * Whether frames can be captured and sent here, be it into a cable that ends nowhere: a link
   * stays open while its carrier is gone.
   */
  public boolean canBeOpened() {
    return present && up && obstacle().isEmpty();
  }

  /** What it is or lacks that keeps it from being opened, up or not, for people; or empty. */
  public String obstacle() {
    if (!present) {
      return "";
    }
    if (portOf.equals(OPEN_VSWITCH)) {
      return "port of Open vSwitch: name its bridge's interface with the address";
    }
    if (!portOf.isEmpty()) {
      return "port of %s: name %s instead".formatted(portOf, portOf);
    }
    return noArp ? "without ARP" : mac == null ? "without an Ethernet address" : "";
  }

  /** Whether {@code other} is the same interface with the same MAC address. */
  public boolean sameDevice(LinkInfo other) {
    return present
        && other.present
        && index == other.index
        && name.equals(other.name)
        && mac != null
        && mac.equals(other.mac);
  }
}
