package dev.starling.netfilter.probe;

import dev.starling.arpndp.link.RawSocket;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;

/** Tests whether a port accepts a SYN. It withholds the last ACK, so no application sees it. */
public final class HalfOpenProbe {
  /** The TTL by which this host's own rules recognise a probe. */
  public static final int TTL = 255;

  private static final int SOCK_STREAM = 1;
  private static final int IPPROTO_IPV6 = 41;
  private static final int SO_PRIORITY = 12;
  private static final int IP_TTL = 2;
  private static final int IPV6_UNICAST_HOPS = 16;
  private static final int TCP_DEFER_ACCEPT = 9;
  private static final int EALREADY = 114;
  private static final int EINPROGRESS = 115;
  private static final long POLL_NANOS = 5_000_000;
  private static final int POLLS = 20;

  private HalfOpenProbe() {}

  /** Sends one SYN with a packet priority, and waits for no answer. */
  public static void send(ServiceIp ip, int port, int priority) throws IOException {
    try (var socket = new RawSocket(MutedPorts.familyOf(ip), SOCK_STREAM, 0)) {
      socket.prefer(RawSocket.SOL_SOCKET, SO_PRIORITY, priority);
      socket.prefer(TcpFrame.TCP, TCP_DEFER_ACCEPT, 1);
      socket.resetAtClose();
      socket.connect(MutedPorts.addressOf(ip, port));
    }
  }

  /** Waits for at most 0.1 s. */
  public static boolean accepts(ServiceIp ip, int port) throws IOException {
    boolean ipv6 = ip.isIpv6();
    try (var socket = new RawSocket(MutedPorts.familyOf(ip), SOCK_STREAM, 0)) {
      socket.prefer(ipv6 ? IPPROTO_IPV6 : 0, ipv6 ? IPV6_UNICAST_HOPS : IP_TTL, TTL);
      socket.prefer(TcpFrame.TCP, TCP_DEFER_ACCEPT, 1);
      socket.resetAtClose();
      byte[] address = MutedPorts.addressOf(ip, port);
      int error = socket.connect(address);
      for (int poll = 0; poll < POLLS && (error == EINPROGRESS || error == EALREADY); poll++) {
        LockSupport.parkNanos(POLL_NANOS);
        error = socket.connect(address);
      }
      return error == 0;
    }
  }
}
