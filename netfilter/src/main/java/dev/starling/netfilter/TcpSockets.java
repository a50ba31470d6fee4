package dev.starling.netfilter;

import dev.starling.arpndp.link.NetlinkSocket;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Predicate;

/** Lists the host's open TCP sockets through sock_diag. For one thread. */
final class TcpSockets implements AutoCloseable {
  private static final int SOCK_DIAG_BY_FAMILY = 20;
  private static final int REQUEST_BYTES = 56;
  private static final byte TCP = 6;
  private static final int ESTABLISHED = 1;
  private static final int FIN_WAIT1 = 4;
  private static final int CLOSE_WAIT = 8;

  // The offsets in struct inet_diag_msg.
  private static final int STATE = 1;
  private static final int LOCAL_PORT = 4;
  private static final int REMOTE_PORT = 6;
  private static final int LOCAL = 8;
  private static final int REMOTE = 24;
  private static final int SEND_QUEUE = 60;

  /** A connected socket. A dual-stack socket's IPv4 addresses are plain IPv4. */
  record Socket(ServiceIp local, int localPort, ServiceIp remote, int remotePort) {}

  private final Nfnetlink netlink = new Nfnetlink(NetlinkSocket::sockDiag);

  /**
   * Passes on each socket with one of {@code ips} at either end, until the visitor returns false. A
   * kernel without the module {@code tcp_diag} lists none.
   *
   * @return whether the list was complete
   */
  boolean forEach(Set<ServiceIp> ips, Predicate<Socket> visitor) throws IOException {
    Reply.Reader reader = reader(ips, visitor);
    return (ips.stream().allMatch(ServiceIp::isIpv6) || list(Family.IPV4, reader))
        && (ips.isEmpty() || list(Family.IPV6, reader));
  }

  /** Whether the kernel has the module {@code tcp_diag}. */
  boolean isAvailable() throws IOException {
    return netlink.ifPresent(request(Family.IPV4, 0), _ -> true);
  }

  private static Request request(Family family, int states) {
    ByteBuffer body = ByteBuffer.allocate(REQUEST_BYTES).order(ByteOrder.nativeOrder());
    body.put((byte) family.number).put(TCP).putInt(4, states);
    return new Request().plainMessage(SOCK_DIAG_BY_FAMILY, Request.DUMP, body.array());
  }

  private boolean list(Family family, Reply.Reader reader) throws IOException {
    try {
      return netlink.exchange(
          request(family, 1 << ESTABLISHED | 1 << FIN_WAIT1 | 1 << CLOSE_WAIT), reader);
    } catch (RefusedException e) {
      if (e.errno != RefusedException.ENOENT) {
        throw e;
      }
      return true;
    }
  }

  static Reply.Reader reader(Set<ServiceIp> ips, Predicate<Socket> visitor) {
    int[] suffixes = Conntrack.suffixes(ips);
    return entry -> {
      int length = entry.numberAt(0, 1) == Family.IPV6.number ? 16 : 4;
      if (Arrays.binarySearch(suffixes, entry.numberAt(LOCAL + length - 4, 4)) < 0
          && Arrays.binarySearch(suffixes, entry.numberAt(REMOTE + length - 4, 4)) < 0) {
        return true;
      }
      // Servers forget sockets that their clients have closed, and no drain should wait for those.
      if (entry.numberAt(STATE, 1) == CLOSE_WAIT && entry.numberAt(SEND_QUEUE, 4) == 0) {
        return true;
      }
      var socket =
          new Socket(
              entry.addressAt(LOCAL, length),
              entry.numberAt(LOCAL_PORT, 2),
              entry.addressAt(REMOTE, length),
              entry.numberAt(REMOTE_PORT, 2));
      return !(ips.contains(socket.local) || ips.contains(socket.remote))
          || socket.local.isIpv6() != socket.remote.isIpv6()
          || visitor.test(socket);
    };
  }

  @Override
  public void close() {
    netlink.close();
  }
}
