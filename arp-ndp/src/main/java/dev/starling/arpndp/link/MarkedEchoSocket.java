package dev.starling.arpndp.link;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.arpndp.wire.MarkedEcho;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends and reads the {@link MarkedEcho}s of one IP family. It never blocks, has no thread, and is
 * for one thread. It needs CAP_NET_RAW.
 *
 * <p>Unlike an {@link EchoSocket} it is bound to no address. It thus hears an echo on any card, and
 * the kernel gives each request the source that fits its route, which a strict {@code rp_filter} of
 * the receiver demands.
 */
public final class MarkedEchoSocket implements AutoCloseable {
  /** The most packets of one {@link #read}. The others wait for the next one. */
  public static final int READS_MAX = 512;

  private static final int IPPROTO_RAW = 255;
  private static final int ETH_P_IP = 0x0800;
  private static final int ETH_P_IPV6 = 0x86dd;
  private static final int SOCK_DGRAM = 2;
  private static final int PACKET_BYTES_MAX = 128;

  /** Requests to dead hosts wait for ARP in this buffer, and must leave room for the others. */
  private static final int SEND_BUFFER_BYTES = 1 << 20;

  /** Classic BPF loads the hardware type of the packet's link from this offset. */
  private static final int HARDWARE_TYPE = -0x1000 + 28;

  private static final int ARPHRD_LOOPBACK = 772;
  private static final int DISCARD_PORT = 9;

  private final boolean ipv6;
  private final long sender;
  private final RawSocket icmp;
  private final byte[] packet = new byte[PACKET_BYTES_MAX];
  private final byte[] source = new byte[28];

  /** Sends packets whose IP header this class writes. It receives nothing. */
  private @Nullable RawSocket withHeader;

  /** Sends frames past the routing table. It receives nothing. */
  private @Nullable RawSocket unrouted;

  /**
   * Opens a socket in the network namespace of this thread.
   *
   * @param sender a random number, by which this socket knows its own requests and their replies
   */
  public MarkedEchoSocket(boolean ipv6, long sender) throws IOException {
    this.ipv6 = ipv6;
    this.sender = sender;
    icmp = EchoSocket.openIcmp(ipv6);
    try {
      attachFilter();
    } catch (IOException e) {
      icmp.close();
      throw e;
    }
    icmp.growSendBuffer(SEND_BUFFER_BYTES);
  }

  /**
   * Admits only packets with the marker, so that other ICMP cannot fill the buffer.
   *
   * <p>Two hosts may have the same address, such as that of Docker's bridge. A request to it never
   * leaves this host, and its reply would make a dead peer look alive. So nothing from the loopback
   * link is admitted.
   */
  private void attachFilter() throws IOException {
    int[][] program = {
      {0x20, 0, 0, HARDWARE_TYPE},
      {0x15, 6, 0, ARPHRD_LOOPBACK},
      {ipv6 ? 0x01 : 0xb1, 0, 0, 0}, // X = length of the IP header, if there is one
      {0x40, 0, 0, MarkedEcho.MARKER_OFFSET}, // A = first half of the marker
      {0x15, 0, 3, (int) (MarkedEcho.MARKER >>> 32)},
      {0x40, 0, 0, MarkedEcho.MARKER_OFFSET + 4}, // A = second half
      {0x15, 0, 1, (int) (MarkedEcho.MARKER & 0xffff_ffffL)},
      {0x06, 0, 0, PACKET_BYTES_MAX}, // accept
      {0x06, 0, 0, 0} // drop
    };
    icmp.filter(RawSocket.program(program));
  }

  /** Sends a request by the kernel's route. */
  public void send(InetAddress to, long message, long stamp) throws IOException {
    icmp.send(request(message, stamp).encode(ipv6), EchoSocket.socketAddress(to));
  }

  /**
   * Sends a request to the MAC address of the neighbour {@code via}, even if {@code to} is on the
   * link. Hosts on isolated ports of a switch can reach each other only in this way.
   *
   * <p>Linux routes a packet that brings its own IP header by the address given to {@code sendto}.
   * The router may answer with an ICMP redirect. That concerns the route to {@code to}, which is
   * not used here.
   */
  public void sendVia(InetAddress via, InetAddress to, long message, long stamp)
      throws IOException {
    if ((via instanceof Inet6Address) != ipv6 || (to instanceof Inet6Address) != ipv6) {
      throw new IOException("the router is of another IP family");
    }
    if (withHeader == null) {
      withHeader = EchoSocket.openRaw(ipv6, IPPROTO_RAW);
      withHeader.growSendBuffer(SEND_BUFFER_BYTES);
    }
    MarkedEcho request = request(message, stamp);
    if (!ipv6) {
      withHeader.send(request.ipv4Packet(to), EchoSocket.socketAddress(via));
      return;
    }
    // A link-local address does not say which link it is on. It is then the link of the peer.
    boolean linkLocal = via.isLinkLocalAddress();
    InetAddress from = sourceFor(linkLocal ? to : via);
    InetAddress hop =
        linkLocal ? Inet6Address.getByAddress(null, via.getAddress(), linkTo(to)) : via;
    withHeader.send(request.ipv6Packet(from, to), EchoSocket.socketAddress(hop));
  }

  /** Sends a request to a MAC address on a link. It needs no route. */
  public void sendOnLink(
      String link, MacAddress mac, InetAddress from, InetAddress to, long message, long stamp)
      throws IOException {
    NetworkInterface card = NetworkInterface.getByName(link);
    if (card == null) {
      throw new IOException("there is no link " + link);
    }
    if (unrouted == null) {
      unrouted = new RawSocket(RawSocket.AF_PACKET, SOCK_DGRAM, 0);
    }
    MarkedEcho request = request(message, stamp);
    unrouted.send(
        ipv6 ? request.ipv6Packet(from, to) : request.ipv4Packet(from, to),
        RawSocket.linkAddress(ipv6 ? ETH_P_IPV6 : ETH_P_IP, card.getIndex(), mac.value()));
  }

  private MarkedEcho request(long message, long stamp) {
    return new MarkedEcho(/* reply= */ false, sender, message, stamp);
  }

  /** Connecting a UDP socket sends nothing, but makes the kernel choose a source. */
  private static InetAddress sourceFor(InetAddress destination) throws IOException {
    try (var socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(destination, DISCARD_PORT));
      return socket.getLocalAddress();
    }
  }

  private static int linkTo(InetAddress peer) throws IOException {
    return new NetlinkRouting().route(peer, /* source= */ null, /* vrf= */ 0).egress();
  }

  /**
   * Passes on each queued request of another sender, and each reply to a request of this socket,
   * with the octets of its source address.
   */
  public void read(BiConsumer<byte[], MarkedEcho> heard) {
    for (int i = 0; i < READS_MAX; i++) {
      int length = icmp.receive(packet, source);
      if (length < 0) {
        return;
      }
      MarkedEcho echo = MarkedEcho.decode(ipv6, packet, length);
      if (echo != null && echo.reply() == (echo.sender() == sender)) {
        // The address in a sockaddr_in6 or a sockaddr_in.
        heard.accept(Arrays.copyOfRange(source, ipv6 ? 8 : 4, ipv6 ? 24 : 8), echo);
      }
    }
  }

  @Override
  public void close() {
    icmp.close();
    if (withHeader != null) {
      withHeader.close();
    }
    if (unrouted != null) {
      unrouted.close();
    }
  }
}
