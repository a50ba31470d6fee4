package dev.starling.speaker.jvm;

import dev.starling.arpndp.libc.Libc;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Reports the hosts that answer a datagram from the cluster port with "port unreachable". The first
 * routine heartbeat after a crash thus reveals it, although no thread awaits the reply. The cluster
 * sockets cannot tell: they are not connected.
 */
final class RefusalWatch implements AutoCloseable {
  private static final int SOCK_RAW = 3;
  private static final int IPPROTO_ICMP = 1;
  private static final int IPPROTO_ICMPV6 = 58;
  private static final int SO_RCVBUF = 8;
  private static final int SO_ATTACH_FILTER = 26;
  private static final int SHUT_RD = 0;
  private static final int BUFFER_BYTES = 8_192;

  /** Limits the work that forged errors cause. */
  private static final long GAP_NANOS = 5_000_000;

  private final int socket;
  private boolean closed;

  RefusalWatch(InetSocketAddress local, Consumer<InetAddress> refused) throws IOException {
    boolean ipv6 = local.getAddress() instanceof Inet6Address;
    socket =
        Libc.socket(
            ipv6 ? SocketCalls.AF_INET6 : SocketCalls.AF_INET,
            SOCK_RAW | SocketCalls.SOCK_CLOEXEC,
            ipv6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
    SocketCalls.check("a raw ICMP socket", socket);
    int[][] filter = {
      {ipv6 ? 0x01 : 0xb1, 0, 0, 0}, // X = length of the IP header, if there is one
      {0x48, 0, 0, 0}, // A = type and code
      {0x15, 0, 3, ipv6 ? 0x0104 : 0x0303},
      {0x48, 0, 0, 8 + (ipv6 ? 40 : 20)}, // A = source port of the quoted datagram
      {0x15, 0, 1, local.getPort()},
      {0x06, 0, 0, -1}, // accept
      {0x06, 0, 0, 0} // drop
    };
    try {
      SocketCalls.attach(socket, SO_ATTACH_FILTER, filter);
      SocketCalls.set(socket, SO_RCVBUF, BUFFER_BYTES);
    } catch (IOException e) {
      Libc.close(socket);
      throw e;
    }
    Thread.ofPlatform().daemon().name("refusals").start(() -> run(refused));
  }

  private void run(Consumer<InetAddress> refused) {
    byte[] source = new byte[SocketCalls.SOCKADDR_BYTES];
    while (!isClosed()) {
      int[] length = {source.length};
      if (SocketCalls.recvfrom(socket, new byte[1], 1, 0, source, length) > 0) {
        refused.accept(SocketCalls.parse(source).getAddress());
      }
      LockSupport.parkNanos(GAP_NANOS);
    }
    Libc.close(socket);
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      // This fails for a socket without a peer, but wakes its reader.
      SocketCalls.shutdown(socket, SHUT_RD);
    }
  }
}
