package dev.starling.arpndp.netlink;

import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import dev.starling.arpndp.libc.Libc;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A non-blocking netlink socket in the network namespace of the thread that opens it. */
public final class NetlinkSocket implements AutoCloseable {
  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW_NONBLOCK_CLOEXEC = 3 | 0x800 | 0x80000;
  private static final int NETLINK_ROUTE = 0;
  private static final int NETLINK_SOCK_DIAG = 4;
  private static final int NETLINK_NETFILTER = 12;
  private static final int SOCKADDR_NL_BYTES = 12;
  private static final int MSG_TRUNC = 0x20;
  private static final int EAGAIN = 11;
  private static final int POLLIN = 1;
  private static final int SOL_NETLINK = 270;
  private static final int NETLINK_GET_STRICT_CHK = 12;

  private final int socket;

  private NetlinkSocket(int protocol, int groups) throws NetlinkException {
    try {
      socket = Libc.socket(AF_NETLINK, SOCK_RAW_NONBLOCK_CLOEXEC, protocol);
    } catch (LinkageError e) {
      throw new NetlinkException("JNA cannot be loaded: " + e);
    }
    if (socket < 0) {
      throw failure(Native.getLastError());
    }
    ByteBuffer address = ByteBuffer.allocate(SOCKADDR_NL_BYTES).order(ByteOrder.nativeOrder());
    address.putShort(0, (short) AF_NETLINK).putInt(8, groups);
    if (Libc.bind(socket, address.array(), SOCKADDR_NL_BYTES) != 0) {
      NetlinkException failure = failure(Native.getLastError());
      Libc.close(socket);
      throw failure;
    }
  }

  /** Opens a socket to the host's links, addresses, routes and neighbours. */
  public static NetlinkSocket route() throws NetlinkException {
    return route(0);
  }

  /** Opens an rtnetlink socket that also receives the notifications of these groups, a bit mask. */
  public static NetlinkSocket route(int groups) throws NetlinkException {
    return new NetlinkSocket(NETLINK_ROUTE, groups);
  }

  /** Opens a socket to conntrack and nf_tables. */
  public static NetlinkSocket netfilter() throws NetlinkException {
    return netfilter(0);
  }

  /** Opens a netfilter socket that also receives the notifications of these groups, a bit mask. */
  public static NetlinkSocket netfilter(int groups) throws NetlinkException {
    return new NetlinkSocket(NETLINK_NETFILTER, groups);
  }

  /** Opens a socket that lists the host's sockets. */
  public static NetlinkSocket sockDiag() throws NetlinkException {
    return new NetlinkSocket(NETLINK_SOCK_DIAG, 0);
  }

  public static NetlinkException failure(int errno) {
    return new NetlinkException(Libc.strerror(errno));
  }

  /** Enables dump filtering in the kernel. Has no effect before Linux 4.20. */
  public void filterDumps() {
    byte[] on = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder()).putInt(1).array();
    Libc.setsockopt(socket, SOL_NETLINK, NETLINK_GET_STRICT_CHK, on, on.length);
  }

  public void send(NetlinkRequestWriter request) throws NetlinkException {
    byte[] message = request.toBytes();
    if (Libc.send(socket, message, message.length, 0) < 0) {
      throw failure(Native.getLastError());
    }
  }

  /**
   * Reads one datagram into a direct buffer. Returns its full length, which may exceed the buffer,
   * or -1 if none waits.
   */
  public int receive(ByteBuffer buffer) throws NetlinkException {
    buffer.clear();
    int length = Libc.recv(socket, buffer, buffer.capacity(), MSG_TRUNC);
    if (length < 0 && Native.getLastError() != EAGAIN) {
      throw failure(Native.getLastError());
    }
    return length;
  }

  /**
   * Waits until a datagram or an error can be read, a signal arrives, or the time has passed.
   * Returns false in the last case.
   */
  public boolean await(int millis) {
    // A struct pollfd: the descriptor, and two shorts for the wanted and the returned events.
    int events = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN ? POLLIN : POLLIN << Short.SIZE;
    return Libc.poll(new int[] {socket, events}, new NativeLong(1), millis) != 0;
  }

  @Override
  public void close() {
    Libc.close(socket);
  }
}
