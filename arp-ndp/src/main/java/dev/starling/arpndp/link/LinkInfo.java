package dev.starling.arpndp.link;

import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a network interface. Any difference between two snapshots counts as a change.
 *
 * @param present whether the interface exists; if not, all but the name is zero, null or empty
 * @param index the kernel's ifindex, which distinguishes a recreated interface of the same name
 * @param up whether it is administratively up (IFF_UP)
 * @param carrierChanges the kernel's count of carrier changes, which reveals flaps between polls
 * @param mac its Ethernet address, or null if it has none
 * @param noArp whether ARP is off (IFF_NOARP), as on tunnels
 * @param portOf its bond or bridge, or empty
 * @param mtu in bytes, without the Ethernet header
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
  /** The master of all Open vSwitch ports. It is always down, and is not a real bridge. */
  private static final String OPEN_VSWITCH = "ovs-system";

  public LinkInfo {
    assigned = List.copyOf(assigned);
  }

  /** An address of an interface, and the length in bits of its subnet's prefix. */
  public record Assigned(InetAddress address, int prefixLength) {}

  /** Its own IP addresses without their subnets, the source of witness probes. */
  public List<InetAddress> addresses() {
    return assigned.stream().map(Assigned::address).toList();
  }

  /** Returns the snapshot of an interface that does not exist. */
  public static LinkInfo absent(String name) {
    return new LinkInfo(
        name,
        /* present= */ false,
        /* index= */ 0,
        /* up= */ false,
        /* carrier= */ false,
        /* carrierChanges= */ 0,
        /* mac= */ null,
        /* noArp= */ false,
        /* portOf= */ "",
        /* mtu= */ 0,
        List.of());
  }

  /** Whether service IPs may be announced and answered for here. */
  public boolean usable() {
    return canBeOpened() && carrier;
  }

  /** Whether a capture can be opened on the interface. No carrier is required. */
  public boolean canBeOpened() {
    return present && up && obstacle().isEmpty();
  }

  /** Tells the user why the interface cannot be opened even when it is up; otherwise empty. */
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
