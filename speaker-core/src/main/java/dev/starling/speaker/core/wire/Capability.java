package dev.starling.speaker.core.wire;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.speaker.core.PeerMessage;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A protocol feature that a speaker may use only when every member of its view supports it.
 *
 * <p>Wire protocol 1 rejects unknown flags, fields and messages, so the capabilities travel in the
 * list of MAC addresses of a description, as one multicast address that no link can have. Its first
 * byte is {@code 0x53}, and each of the other 40 bits is one capability.
 */
public enum Capability {
  /** The speaker reads {@link PeerMessage.Extended}, and skips the fields that it does not know. */
  EXTENSION_FIELDS(0, "extension-fields"),

  /** The speaker reports what its links reach, and verifies them when a peer's link is silent. */
  LINK_CHECKS(1, "link-checks"),

  /** The speaker sends the service list of its file, and elects by those of its peers. */
  SERVICE_LISTS(2, "service-lists"),
  /** The speaker sends its health, preference and failback state, and elects by its peers'. */
  PLACEMENT(3, "placement"),

  /**
   * The speaker answers the messages of the cluster's overview. They need not wait for all members.
   */
  REPORTS(4, "reports"),

  /** The speaker answers for the IPs of a peer that restarts. */
  RESTART_GRACE(5, "restart-grace"),

  /**
   * The speaker relays quorum leases. Decisions read this from its incarnation, not from this bit.
   */
  QUORUM_LEASE(7, "quorum-lease"),

  /** The speaker reports that it has lost the API server, and takes over from a stale peer. */
  STALE_PLANS(10, "stale-plans"),
  /** The speaker keeps a silent member in the view while its kernel answers. */
  STALL_GRACE(8, "stall-grace"),

  /** The speaker gives the stall grace to any host that answers ARP or NDP. */
  FIREWALL_GRACE(20, "firewall-grace"),

  /** The speaker orders unhealthy nodes by the weight of their failing checks. */
  CHECK_WEIGHTS(13, "check-weights"),

  /** The speaker repeats its checks when a peer's health changes, before an IP moves for it. */
  HEALTH_CHALLENGES(16, "health-challenges"),

  /** The speaker elects by the shares of {@code spread: even}. */
  EVEN_SPREAD(14, "even-spread"),
  /** The speaker serves balanced IPs beside their owner, and divides the flows of its own. */
  BALANCE(21, "balance"),

  /** The speaker sends service probes for a peer. Two such members are enough. */
  SERVICE_PROBES(22, "service-probes"),

  /**
   * The speaker keeps the UDP flows and sticky clients of balanced IPs, and passes searches for
   * them on.
   */
  BALANCE_SESSIONS(23, "balance-sessions"),

  /** The speaker keeps a Node with the condition NetworkUnavailable as a candidate. */
  NETWORK_HINT(27, "network-hint");

  private static final int BITS = 40;
  private static final long PREFIX = 0x53;
  private static final MacAddress OF_THIS_BUILD = ofThisBuild();

  private final long mask;
  private final String word;

  /** The bit and the name of a capability are released, and must never get another meaning. */
  Capability(int bit, String word) {
    mask = 1L << bit;
    this.word = word;
  }

  /**
   * How far the view supports a capability.
   *
   * @param waitingFor the members that lack it, or whose description has not arrived
   */
  public record Support(Capability capability, List<String> waitingFor) {
    /** Copies the list. */
    public Support {
      waitingFor = List.copyOf(waitingFor);
    }

    /** Whether every member supports it. */
    public boolean isActive() {
      return waitingFor.isEmpty();
    }
  }

  /** Returns the name in the status. */
  public String word() {
    return word;
  }

  /** Returns the MAC list of a description: the links' addresses and this build's capabilities. */
  public static SortedSet<MacAddress> addTo(SortedSet<MacAddress> links) {
    SortedSet<MacAddress> all = new TreeSet<>(links);
    while (all.size() >= PeerMessage.LINKS_MAX) {
      all.removeLast();
    }
    all.add(OF_THIS_BUILD);
    return all;
  }

  /** Returns the links' addresses in a description, without the capabilities. */
  public static SortedSet<MacAddress> linksIn(PeerMessage.Described description) {
    SortedSet<MacAddress> links = new TreeSet<>(description.macs());
    links.removeIf(mac -> !mac.isUnicast());
    return links;
  }

  /** Whether the sender of a description supports this capability. */
  public boolean isIn(PeerMessage.Described description) {
    for (MacAddress mac : description.macs()) {
      if (mac.value() >>> BITS == PREFIX && (mac.value() & mask) != 0) {
        return true;
      }
    }
    return false;
  }

  private static MacAddress ofThisBuild() {
    long value = PREFIX << BITS;
    for (Capability capability : values()) {
      value |= capability.mask;
    }
    return new MacAddress(value);
  }
}
