package dev.starling.netfilter;

import static dev.starling.arpndp.netlink.NetlinkReplyReader.BODY;

import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.NetlinkRefusedException;
import dev.starling.arpndp.netlink.NetlinkReplyReader;
import dev.starling.arpndp.netlink.NetlinkRequestWriter;
import dev.starling.arpndp.netlink.NetlinkSocket;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Lists and aborts the host's TCP sockets through sock_diag. For one thread. */
public final class TcpSockets implements AutoCloseable {
  private static final int SOCK_DIAG_BY_FAMILY = 20;
  private static final int SOCK_DESTROY = 21;
  private static final int ID_BYTES = 48;
  private static final int REQUEST_BYTES = 56;
  private static final int MESSAGE_BYTES = 72;
  private static final int EXTENSIONS = 2;
  private static final int TCP_INFO = 2;
  private static final int BYTES_RECEIVED = 128;
  private static final byte TCP = 6;
  private static final int ESTABLISHED = 1;
  private static final int FIN_WAIT1 = 4;
  private static final int FIN_WAIT2 = 5;
  private static final int CLOSE_WAIT = 8;
  private static final int LISTEN = 10;

  /** The states in which a socket may still send, a bit mask. */
  private static final int SENDING = 1 << ESTABLISHED | 1 << FIN_WAIT1 | 1 << CLOSE_WAIT;

  /** The states in which a program may still wait on a socket, a bit mask. */
  private static final int WAITING = SENDING | 1 << FIN_WAIT2;

  // The offsets in struct inet_diag_msg.
  private static final int FAMILY = 0;
  private static final int STATE = 1;
  private static final int ID = 4;
  private static final int LOCAL_PORT = 4;
  private static final int REMOTE_PORT = 6;
  private static final int LOCAL = 8;
  private static final int REMOTE = 24;
  private static final int RECEIVE_QUEUE = 56;
  private static final int SEND_QUEUE = 60;

  /** A connected socket. A dual-stack socket's IPv4 addresses are plain IPv4. */
  public record Socket(ServiceIp local, int localPort, ServiceIp remote, int remotePort) {}

  /** Names a socket to the kernel. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Key(int family, byte[] id) {
    public static Key of(NetlinkReplyReader entry) throws IOException {
      return new Key(entry.u8(BODY, FAMILY), entry.bytes(BODY, ID, ID_BYTES));
    }
  }

  /** Takes a socket, and the message that lists it. */
  public interface Visitor {
    /** Returns whether it wants the next socket. */
    boolean visit(Socket socket, NetlinkReplyReader entry) throws IOException;
  }

  private final NetlinkChannel netlink;

  TcpSockets() {
    this(NetlinkChannel.large(NetlinkSocket::sockDiag));
  }

  private TcpSockets(NetlinkChannel netlink) {
    this.netlink = netlink;
  }

  /** Returns a lister with a small buffer, for a caller that creates one for each use. */
  public static TcpSockets shortLived() {
    return new TcpSockets(NetlinkChannel.small(NetlinkSocket::sockDiag));
  }

  /**
   * Passes on each socket with one of {@code ips} at either end, until the visitor returns false. A
   * kernel without the module {@code tcp_diag} lists none.
   *
   * @return whether the list was complete
   */
  boolean forEach(Set<ServiceIp> ips, Predicate<Socket> visitor) throws IOException {
    NetlinkReplyReader.Reader matching = reader(ips, (socket, _) -> visitor.test(socket));
    NetlinkReplyReader.Reader reader = entry -> isAbandoned(entry) || matching.read(entry);
    return (ips.stream().allMatch(ServiceIp::isIpv6) || list(Family.IPV4, reader))
        && (ips.isEmpty() || list(Family.IPV6, reader));
  }

  /** Servers forget sockets that their clients have closed, and no drain should wait for those. */
  private static boolean isAbandoned(NetlinkReplyReader entry) throws IOException {
    return entry.u8(BODY, STATE) == CLOSE_WAIT && entry.hostInt(BODY, SEND_QUEUE) == 0;
  }

  /**
   * Passes on each socket with one of {@code ips} at either end on which a program may still wait.
   * The visitor must take them all.
   */
  public void forEachWaiting(Set<ServiceIp> ips, Visitor visitor) throws IOException {
    NetlinkReplyReader.Reader reader = reader(ips, visitor);
    // An IPv6 socket may have an IPv4 connection.
    for (Family family : Family.values()) {
      int errno = netlink.attempt(dump(family, WAITING), reader);
      if (errno != 0) {
        throw new IOException(
            "cannot list sockets; the kernel needs the module tcp_diag: "
                + NetlinkSocket.failure(errno).getMessage());
      }
    }
  }

  /** Passes on the sockets of these IPs that have unread data and none to send. */
  void forEachUnread(Set<ServiceIp> ips, Visitor visitor) throws IOException {
    NetlinkReplyReader.Reader matching = reader(ips, visitor);
    for (Family family : Family.values()) {
      ByteBuffer query =
          query(family.number, SENDING).put(EXTENSIONS, (byte) (1 << (TCP_INFO - 1)));
      netlink.exchange(
          new NetlinkRequestWriter().message(SOCK_DIAG_BY_FAMILY, NetlinkRequestWriter.DUMP, query),
          entry ->
              entry.hostInt(BODY, SEND_QUEUE) > 0
                  || entry.hostInt(BODY, RECEIVE_QUEUE) == 0
                  || matching.read(entry));
    }
  }

  /** Returns how many bytes the program has read from such a socket. */
  static long bytesRead(NetlinkReplyReader entry) throws IOException {
    byte[] received =
        entry.bytes(entry.findAfter(MESSAGE_BYTES, TCP_INFO), BYTES_RECEIVED, Long.BYTES);
    return NetlinkRequestWriter.struct(Long.BYTES).put(received).getLong(0)
        - entry.hostInt(BODY, RECEIVE_QUEUE);
  }

  /** A listening socket. With a {@code full} accept queue, the kernel drops its SYNs. */
  public record Listener(ServiceIp address, boolean full) {}

  /** Returns the sockets that listen on a port. An IPv6 socket may take IPv4 connections too. */
  public List<Listener> listeners(int port) throws IOException {
    List<Listener> found = new ArrayList<>();
    for (Family family : Family.values()) {
      ByteBuffer query = query(family.number, 1 << LISTEN).put((byte) (port >> 8)).put((byte) port);
      netlink.exchange(
          new NetlinkRequestWriter().message(SOCK_DIAG_BY_FAMILY, NetlinkRequestWriter.DUMP, query),
          entry ->
              found.add(
                  new Listener(
                      ServiceIp.ofBytes(entry.bytes(BODY, LOCAL, family.addressBytes)),
                      entry.hostInt(BODY, RECEIVE_QUEUE) > entry.hostInt(BODY, SEND_QUEUE))));
    }
    return found;
  }

  /** Aborts a socket, and returns the kernel's error, or 0. */
  public int abort(Key socket) throws IOException {
    ByteBuffer query = query(socket.family, WAITING).put(socket.id);
    return netlink.attempt(new NetlinkRequestWriter().message(SOCK_DESTROY, 0, query), _ -> true);
  }

  /** Whether the kernel has the module {@code tcp_diag}. */
  boolean isAvailable() throws IOException {
    return netlink.ifPresent(dump(Family.IPV4, 0), _ -> true);
  }

  private static NetlinkRequestWriter dump(Family family, int states) {
    return new NetlinkRequestWriter()
        .message(SOCK_DIAG_BY_FAMILY, NetlinkRequestWriter.DUMP, query(family.number, states));
  }

  /** Returns a struct inet_diag_req_v2, positioned at the socket's ID. */
  private static ByteBuffer query(int family, int states) {
    ByteBuffer query = NetlinkRequestWriter.struct(REQUEST_BYTES);
    return query.put((byte) family).put(TCP).putShort((short) 0).putInt(states);
  }

  private boolean list(Family family, NetlinkReplyReader.Reader reader) throws IOException {
    try {
      return netlink.exchange(dump(family, SENDING), reader);
    } catch (NetlinkRefusedException e) {
      if (e.errno != NetlinkException.ENOENT) {
        throw e;
      }
      return true;
    }
  }

  static NetlinkReplyReader.Reader reader(Set<ServiceIp> ips, Visitor visitor) {
    int[] suffixes = Conntrack.suffixes(ips);
    return entry -> {
      int length = entry.u8(BODY, FAMILY) == Family.IPV6.number ? 16 : 4;
      if (Arrays.binarySearch(suffixes, entry.number(BODY, LOCAL + length - 4, 4)) < 0
          && Arrays.binarySearch(suffixes, entry.number(BODY, REMOTE + length - 4, 4)) < 0) {
        return true;
      }
      var socket =
          new Socket(
              ServiceIp.ofBytes(entry.bytes(BODY, LOCAL, length)),
              entry.number(BODY, LOCAL_PORT, 2),
              ServiceIp.ofBytes(entry.bytes(BODY, REMOTE, length)),
              entry.number(BODY, REMOTE_PORT, 2));
      return !(ips.contains(socket.local) || ips.contains(socket.remote))
          || socket.local.isIpv6() != socket.remote.isIpv6()
          || visitor.visit(socket, entry);
    };
  }

  @Override
  public void close() {
    netlink.close();
  }
}
