package dev.starling.netfilter.probe;

import dev.starling.arpndp.link.RawSocket;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps this host's kernel from answering the replies to probes. Its RST would go to the IP's owner
 * or to a router, whose firewall may log it. A listener that demands the highest TTL drops each
 * segment silently.
 */
public final class MutedPorts implements AutoCloseable {
  private static final short AF_INET = 2;
  private static final short AF_INET6 = 10;
  private static final int SOCK_STREAM = 1;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IP_MINTTL = 21;
  private static final int IPV6_MINHOPCOUNT = 73;

  private final Map<TcpFrame.End, RawSocket> sockets = new HashMap<>();

  /** Mutes a port of an own address, and fails if it is in use, even in TIME_WAIT. */
  public void add(TcpFrame.End own) throws IOException {
    if (sockets.containsKey(own)) {
      return;
    }
    boolean ipv6 = own.ip().isIpv6();
    var socket = new RawSocket(familyOf(own.ip()), SOCK_STREAM, 0);
    socket.prefer(ipv6 ? IPPROTO_IPV6 : 0, ipv6 ? IPV6_MINHOPCOUNT : IP_MINTTL, 255);
    try {
      socket.bind(addressOf(own.ip(), own.port()));
      socket.listen();
    } catch (IOException e) {
      socket.close();
      throw e;
    }
    sockets.put(own, socket);
  }

  static short familyOf(ServiceIp ip) {
    return ip.isIpv6() ? AF_INET6 : AF_INET;
  }

  @SuppressWarnings("ByteBufferBackingArray") // struct() allocates it.
  static byte[] addressOf(ServiceIp ip, int port) {
    ByteBuffer address =
        RawSocket.struct(28).putShort(familyOf(ip)).put((byte) (port >> 8)).put((byte) port);
    return address.put(ip.isIpv6() ? 8 : 4, ip.toBytes()).array();
  }

  @Override
  public void close() {
    sockets.values().forEach(RawSocket::close);
  }
}
