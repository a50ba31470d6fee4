package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.ArpPacket;
import dev.starling.arpndp.wire.Ethernet;
import dev.starling.arpndp.wire.Icmpv6;
import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.arpndp.wire.NdpOption;
import dev.starling.arpndp.wire.NeighborAdvertisement;
import dev.starling.arpndp.wire.Octets;
import java.util.Arrays;

/**
 * Writes answers into a reusable buffer. Allocates nothing. An ARP reply goes to the sender that
 * the request names, even if another MAC address sent the frame. Microsoft NLB needs that.
 */
final class ReplyFrames {
  /** Length of an advertisement with one link-layer option. */
  static final int ADVERTISEMENT = Ethernet.HEADER + Icmpv6.OPTIONS + 8;

  static final int LONGEST = ADVERTISEMENT;

  private ReplyFrames() {}

  /**
   * Writes the reply to the ARP request at {@code at} (RFC 826). The Ethernet source is {@code mac}
   * even in a proxy reply, so that switches do not learn {@code named} on the wrong port.
   */
  static int arpReply(byte[] request, int at, long mac, long named, byte[] out) {
    long asker = Octets.u48(request, at + ArpPacket.SENDER_MAC);
    Ethernet.write(out, asker, mac, Ethernet.ARP);
    ArpPacket.writeHeader(out, ArpPacket.Operation.REPLY.code());
    int to = Ethernet.HEADER;
    Octets.put48(out, to + ArpPacket.SENDER_MAC, named);
    System.arraycopy(request, at + ArpPacket.TARGET_IP, out, to + ArpPacket.SENDER_IP, 4);
    // Copy the sender's MAC and IP addresses, which are adjacent, into the target fields.
    System.arraycopy(request, at + ArpPacket.SENDER_MAC, out, to + ArpPacket.TARGET_MAC, 10);
    Arrays.fill(out, to + ArpPacket.LENGTH, Ethernet.SHORTEST, (byte) 0);
    return Ethernet.SHORTEST;
  }

  /**
   * The answer to the solicitation whose IPv6 header is at {@code ip} (RFC 4861 section 7.2.4).
   *
   * <p>The first answer to a multicast solicitation lacks the Override flag, as a proxy's does
   * (section 7.2.8). A client without an entry accepts it anyway, and one that another host has
   * just answered stays with that host. All other answers replace what the client remembers.
   *
   * @param repeated whether the client has ignored an earlier answer
   */
  static int advertisement(
      byte[] question, int ip, boolean repeated, AnswerTable table, int target, byte[] out) {
    boolean probe = Solicited.isProbe(question, ip);
    int to = Ethernet.HEADER;
    long destination =
        probe
            ? IpAddresses.multicastMac(IpAddresses.ALL_NODES_LOW)
            : Octets.u48(question, Ethernet.SOURCE);
    writeAdvertisement(out, destination, table.macValue(), table.macOf(target));
    System.arraycopy(question, ip + Icmpv6.TARGET, out, to + Icmpv6.SOURCE, 16);
    System.arraycopy(question, ip + Icmpv6.TARGET, out, to + Icmpv6.TARGET, 16);
    int flags = table.isRouter(target) ? NeighborAdvertisement.ROUTER : 0;
    if (probe || repeated || !Solicited.isMulticast(question, ip)) {
      flags |= NeighborAdvertisement.OVERRIDE;
    }
    if (probe) {
      Octets.put64(out, to + Icmpv6.DESTINATION, IpAddresses.SOLICITED_NODE_HIGH);
      Octets.put64(out, to + Icmpv6.DESTINATION + 8, IpAddresses.ALL_NODES_LOW);
    } else {
      System.arraycopy(question, ip + Icmpv6.SOURCE, out, to + Icmpv6.DESTINATION, 16);
      flags |= NeighborAdvertisement.SOLICITED;
    }
    out[to + Icmpv6.FLAGS] = (byte) flags;
    Icmpv6.seal(out, to);
    return ADVERTISEMENT;
  }

  private static void writeAdvertisement(byte[] out, long destination, long mac, long named) {
    int to = Ethernet.HEADER;
    Ethernet.write(out, destination, mac, Ethernet.IPV6);
    Icmpv6.writeHeader(out, to, ADVERTISEMENT - to - Icmpv6.TYPE, NeighborAdvertisement.TYPE);
    out[to + Icmpv6.OPTIONS] = NdpOption.TARGET_LINK_LAYER;
    out[to + Icmpv6.OPTIONS + 1] = 1;
    Octets.put48(out, to + Icmpv6.OPTIONS + 2, named);
  }
}
