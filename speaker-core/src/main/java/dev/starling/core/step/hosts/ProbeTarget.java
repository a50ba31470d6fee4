package dev.starling.core.step.hosts;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A peer's host, and the way in which it is probed. */
public sealed interface ProbeTarget {
  /**
   * An address on one of this node's links, probed by ARP or NDP, which firewalls pass.
   *
   * @param macs those of the host's cards, so that a router with proxy ARP cannot answer for a dead
   *     host; null if they are unknown
   */
  record OnLink(String link, ServiceIp ip, @Nullable Set<MacAddress> macs, Proof proof)
      implements ProbeTarget {}

  /** Which replies count. */
  enum Proof {
    /** Those of the card that has answered first. Another card would hide that this one is dead. */
    SAME_CARD,
    /** Those of any card, as after the failover of a bond. */
    ANY_CARD,
    /** Also those to an ICMP echo, which goes with each probe. */
    ANY_CARD_OR_ECHO
  }

  /** The address of a peer in the settings, probed by ICMP echo, which crosses routers. */
  record Routed(String node) implements ProbeTarget {}
}
