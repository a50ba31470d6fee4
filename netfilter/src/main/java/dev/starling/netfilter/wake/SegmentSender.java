package dev.starling.netfilter.wake;

import dev.starling.arpndp.link.RawSocket;
import dev.starling.arpndp.netlink.NetlinkSocket;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends segments from a service IP, which need not be on the host. It needs NET_RAW.
 *
 * <p>A segment takes the IP stack, which knows tunnels and every routing rule. It belongs to no
 * connection of this host, so an output chain may refuse it; then it goes straight to the link.
 */
public final class SegmentSender implements AutoCloseable {
  private static final short AF_INET = 2;
  private static final short AF_INET6 = 10;
  private static final int SOCK_RAW = 3;
  private static final int IPPROTO_RAW = 255;
  private static final int SOL_IP = 0;
  private static final int IP_TRANSPARENT = 19;
  private static final int SOL_IPV6 = 41;
  private static final int IPV6_TRANSPARENT = 75;

  /** Segments to a neighbour that is gone occupy the buffer for three seconds. */
  private static final int BUFFER_BYTES = 4 << 20;

  private static final int EPERM = 1;

  private final LinkSender link = new LinkSender();
  private final Map<Boolean, RawSocket> byFamily = new HashMap<>();
  private @Nullable ServiceIp bound;

  /**
   * Sends a SYN-ACK with the numbers 0. Linux's conntrack passes it. A firewall that checks it
   * against the window drops it, as pf does unless the state is sloppy.
   */
  public void tickle(ServiceIp ip, byte[] flow) throws IOException {
    send(ip, flow, Segments.SYN | Segments.ACK, 0);
  }

  /** Answers a client's ACK with a RST. */
  public void reset(Segments.Received ack) throws IOException {
    send(ack.ip(), ack.flow(), Segments.RST, ack.acknowledged());
  }

  private void send(ServiceIp ip, byte[] flow, int flags, int sequence) throws IOException {
    byte[] segment = Segments.toClient(ip, flow, flags, sequence);
    ServiceIp client = Segments.client(flow);
    if (link.knows(ip, client)
        || !passesFirewall(socket(ip), segment, address(ip.isIpv6(), flow))) {
      link.send(ip, client, segment);
    }
  }

  private static boolean passesFirewall(RawSocket socket, byte[] segment, byte[] to)
      throws IOException {
    try {
      socket.send(segment, to);
      return true;
    } catch (IOException e) {
      if (Objects.equals(e.getMessage(), NetlinkSocket.failure(EPERM).getMessage())) {
        return false;
      }
      throw e;
    }
  }

  private RawSocket socket(ServiceIp ip) throws IOException {
    boolean ipv6 = ip.isIpv6();
    RawSocket socket = byFamily.get(ipv6);
    if (socket == null) {
      socket = new RawSocket(ipv6 ? AF_INET6 : AF_INET, SOCK_RAW, IPPROTO_RAW);
      byFamily.put(ipv6, socket);
      socket.growSendBuffer(BUFFER_BYTES);
      socket.prefer(ipv6 ? SOL_IPV6 : SOL_IP, ipv6 ? IPV6_TRANSPARENT : IP_TRANSPARENT, 1);
    }
    if (!ip.equals(bound)) {
      bound = ip;
      try {
        // Routing rules see the socket's address, not the packet's.
        socket.bind(address(ipv6, ip.address().getAddress()));
      } catch (IOException _) {
        // Older kernels bind a raw socket only to an address of the host.
        socket.bind(address(ipv6, new byte[16]));
      }
    }
    return socket;
  }

  private static byte[] address(boolean ipv6, byte[] host) {
    return ipv6
        ? RawSocket.struct(28).putShort(AF_INET6).put(8, host, 0, 16).array()
        : RawSocket.struct(16).putShort(AF_INET).put(4, host, 0, 4).array();
  }

  @Override
  public void close() {
    byFamily.values().forEach(RawSocket::close);
    byFamily.clear();
    link.close();
    bound = null;
  }
}
