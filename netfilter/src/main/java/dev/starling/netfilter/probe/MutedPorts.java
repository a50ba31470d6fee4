package dev.starling.netfilter.probe;

import dev.starling.arpndp.link.RawSocket;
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
  @SuppressWarnings("ByteBufferBackingArray") // struct() allocates it.
  public void add(TcpFrame.End own) throws IOException {
    if (sockets.containsKey(own)) {
      return;
    }
    boolean ipv6 = own.ip().isIpv6();
    short family = ipv6 ? AF_INET6 : AF_INET;
    var socket = new RawSocket(family, SOCK_STREAM, 0);
    socket.prefer(ipv6 ? IPPROTO_IPV6 : 0, ipv6 ? IPV6_MINHOPCOUNT : IP_MINTTL, 255);
    ByteBuffer address =
        RawSocket.struct(28).putShort(family).put((byte) (own.port() >> 8)).put((byte) own.port());
    try {
      socket.bind(address.put(ipv6 ? 8 : 4, own.ip().toBytes()).array());
      socket.listen();
    } catch (IOException e) {
      socket.close();
      throw e;
    }
    sockets.put(own, socket);
  }

  @Override
  public void close() {
    sockets.values().forEach(RawSocket::close);
  }
}
