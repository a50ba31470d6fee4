package dev.starling.netfilter.probe;

import dev.starling.arpndp.link.RawSocket;
import dev.starling.arpndp.responder.WitnessProbe;
import dev.starling.arpndp.wire.ArpPacket;
import dev.starling.arpndp.wire.Ethernet;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.arpndp.wire.NeighborAdvertisement;
import dev.starling.arpndp.wire.Parsed;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends ARP requests or neighbour solicitations on one link, and reads the replies. It needs
 * NET_RAW.
 */
public final class NeighbourSocket implements AutoCloseable {
  private static final short AF_PACKET = 17;
  private static final int SOCK_RAW = 3;
  private static final int SKF_AD_PKTTYPE = -0x1000 + 4;
  private static final int IPV6_NEXT_HEADER = 6;
  private static final int IPV6_HEADER_BYTES = 40;
  private static final int ICMPV6 = 58;
  private static final int READS_MAX = 1_024;

  private final byte[] frame = new byte[256];
  private final RawSocket socket;
  private final byte[] link;
  private final MacAddress mac;
  private final List<InetAddress> own;

  /** Opens a socket on the link with this index, MAC address and IP addresses. */
  public NeighbourSocket(int index, MacAddress mac, List<InetAddress> own, boolean ipv6)
      throws IOException {
    this.mac = mac;
    this.own = own;
    int type = ipv6 ? Ethernet.IPV6 : Ethernet.ARP;
    link =
        RawSocket.struct(20)
            .putShort(AF_PACKET)
            .put((byte) (type >> 8))
            .put((byte) type)
            .putInt(index)
            .array();
    socket = new RawSocket(AF_PACKET, SOCK_RAW, 0);
    try {
      socket.filter(
          ipv6
              ? filter(IPV6_NEXT_HEADER, ICMPV6, IPV6_HEADER_BYTES, NeighborAdvertisement.TYPE)
              : filter(
                  ArpPacket.OPERATION,
                  0,
                  ArpPacket.OPERATION + 1,
                  ArpPacket.Operation.REPLY.code()));
      socket.bind(link);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Admits the unicast frames to this host whose payload has these two bytes. */
  private byte[] filter(int firstAt, int first, int secondAt, int second) {
    return RawSocket.program(
        new int[][] {
          {0x30, 0, 0, SKF_AD_PKTTYPE},
          {0x15, 0, 5, 0},
          {0x30, 0, 0, Ethernet.HEADER + firstAt},
          {0x15, 0, 3, first},
          {0x30, 0, 0, Ethernet.HEADER + secondAt},
          {0x15, 0, 1, second},
          {0x06, 0, 0, frame.length}, // accept
          {0x06, 0, 0, 0} // drop
        });
  }

  /** Asks for {@code host} at the address {@code to}, or else by broadcast or multicast. */
  public void ask(ServiceIp host, @Nullable MacAddress to) {
    Optional<byte[]> request =
        to == null
            ? WitnessProbe.frame(host.address(), mac, own)
            : WitnessProbe.unicastFrame(host.address(), to, mac, own);
    try {
      if (request.isPresent()) {
        socket.send(request.get(), link);
      }
    } catch (IOException _) {
      // On a link that is down, the host is silent.
    }
  }

  /** Passes on each reply that waits. */
  public void read(BiConsumer<ServiceIp, MacAddress> replied) {
    for (int reads = 0; reads < READS_MAX; reads++) {
      int length = socket.receive(frame);
      if (length < 0) {
        return;
      }
      if (ArpPacket.parse(frame, length) instanceof Parsed.Ok(ArpPacket reply)) {
        replied.accept(new ServiceIp(reply.senderIp()), reply.senderMac());
      } else if (NeighborAdvertisement.parse(frame, length)
          instanceof Parsed.Ok(NeighborAdvertisement reply)) {
        replied.accept(new ServiceIp(reply.target()), reply.ethernet().source());
      }
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
