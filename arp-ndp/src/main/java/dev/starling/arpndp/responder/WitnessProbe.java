package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.ArpPacket;
import dev.starling.arpndp.wire.Ethernet;
import dev.starling.arpndp.wire.Icmpv6;
import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.arpndp.wire.NdpOption;
import dev.starling.arpndp.wire.NeighborSolicitation;
import dev.starling.arpndp.wire.Octets;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Builds ARP and NDP probes. A witness's reply proves that the link works both ways. */
public final class WitnessProbe {
  private WitnessProbe() {}

  /**
   * Builds a probe for {@code witness} from the own address with the longest common prefix. Without
   * such an address, IPv4 uses an RFC 5227 probe, and IPv6 returns empty, because a solicitation
   * from :: means duplicate address detection. A link-local IPv6 witness needs a link-local source.
   *
   * @param own the addresses of the link itself, never service IPs
   */
  public static Optional<byte[]> frame(
      InetAddress witness, MacAddress mac, Collection<? extends InetAddress> own) {
    return switch (witness) {
      case Inet4Address v4 -> Optional.of(request(v4, mac, own));
      case Inet6Address v6 ->
          own.stream()
              .filter(Inet6Address.class::isInstance)
              .map(Inet6Address.class::cast)
              .filter(a -> a.isLinkLocalAddress() || !v6.isLinkLocalAddress())
              .max(likest(v6))
              .map(source -> solicitation(v6, mac, source));
      default -> Optional.empty();
    };
  }

  /**
   * Returns the same probe as a unicast to {@code to}, as a kernel confirms a neighbour (RFC 1122
   * section 2.3.2.1, RFC 4861 section 7.3.3). No other host on the segment has to look at it.
   */
  public static Optional<byte[]> unicastFrame(
      InetAddress witness, MacAddress to, MacAddress mac, Collection<? extends InetAddress> own) {
    return frame(witness, mac, own).map(frame -> unicast(frame, witness, to, mac));
  }

  /** Returns a unicast probe from which the router learns that {@code source} has {@code mac}. */
  public static byte[] unicastFrom(
      InetAddress source, InetAddress router, MacAddress to, MacAddress mac) {
    byte[] frame =
        router instanceof Inet6Address v6
            ? solicitation(v6, mac, (Inet6Address) source)
            : request((Inet4Address) router, mac, List.of(source));
    return unicast(frame, router, to, mac);
  }

  private static byte[] unicast(byte[] frame, InetAddress witness, MacAddress to, MacAddress mac) {
    int payload = Ethernet.payloadOffset(frame);
    Ethernet.write(frame, to.value(), mac.value(), Ethernet.typeAt(frame, payload));
    if (witness instanceof Inet6Address) {
      System.arraycopy(frame, payload + Icmpv6.TARGET, frame, payload + Icmpv6.DESTINATION, 16);
      Icmpv6.seal(frame, payload);
    }
    return frame;
  }

  private static byte[] request(
      Inet4Address witness, MacAddress mac, Collection<? extends InetAddress> own) {
    Inet4Address source =
        own.stream()
            .filter(Inet4Address.class::isInstance)
            .map(Inet4Address.class::cast)
            .max(likest(witness))
            .orElseGet(() -> IpAddresses.ipv4(new byte[4], 0));
    return new ArpPacket(
            new Ethernet(MacAddress.BROADCAST, mac),
            ArpPacket.Operation.REQUEST,
            mac,
            source,
            MacAddress.ZERO,
            witness)
        .encode();
  }

  private static byte[] solicitation(Inet6Address witness, MacAddress mac, Inet6Address source) {
    Inet6Address group = IpAddresses.solicitedNodeGroup(witness);
    long groupMac = IpAddresses.multicastMac(Octets.i64(group.getAddress(), 8));
    return new NeighborSolicitation(
            new Ethernet(new MacAddress(groupMac), mac),
            source,
            group,
            witness,
            List.of(NdpOption.linkLayer(NdpOption.SOURCE_LINK_LAYER, mac)))
        .encode();
  }

  private static Comparator<InetAddress> likest(InetAddress witness) {
    return Comparator.comparingInt(address -> commonBits(address, witness));
  }

  private static int commonBits(InetAddress a, InetAddress b) {
    byte[] left = a.getAddress();
    byte[] right = b.getAddress();
    for (int i = 0; i < left.length; i++) {
      int differing = (left[i] ^ right[i]) & 0xff;
      if (differing != 0) {
        return 8 * i + Integer.numberOfLeadingZeros(differing) - 24;
      }
    }
    return 8 * left.length;
  }
}
