package dev.starling.arpndp.link;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import dev.starling.arpndp.wire.EchoPacket;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.LongConsumer;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * Sends ICMP echo requests and reads their replies: a raw socket that never blocks and has no
 * thread. It needs CAP_NET_RAW, and stays in the network namespace of the thread that opens it.
 */
@Internal
public final class EchoSocket implements AutoCloseable {
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int SOCK_RAW_NONBLOCK_CLOEXEC = 3 | 0x800 | 0x80000;
  private static final int IPPROTO_ICMP = 1;
  private static final int IPPROTO_ICMPV6 = 58;
  private static final int SOL_SOCKET = 1;
  private static final int SO_ATTACH_FILTER = 26;
  private static final int EAGAIN = 11;

  /** More packets than a socket's default buffer holds. */
  private static final int READS_MAX = 1_024;

  private static final int PACKET_BYTES_MAX = 128;

  private final EchoPacket packets;
  private final int socket;
  private final byte[] received = new byte[PACKET_BYTES_MAX];
  private boolean closed;

  private static final class Libc {
    static {
      Native.register(Libc.class, Platform.C_LIBRARY_NAME);
    }

    static native int socket(int domain, int type, int protocol);

    static native int setsockopt(int socket, int level, int name, Pointer value, int length);

    static native int bind(int socket, byte[] address, int length);

    static native NativeLong sendto(
        int socket, byte[] buffer, NativeLong length, int flags, byte[] address, int addressLength);

    static native NativeLong recv(int socket, byte[] buffer, NativeLong length, int flags);

    static native int close(int socket);

    static native String strerror(int errno);
  }

  /**
   * Opens a socket for peers of the address family of {@code source}.
   *
   * @param source an address of this host
   * @param token random; see {@link EchoPacket}
   */
  public EchoSocket(InetAddress source, long token) throws IOException {
    boolean ipv6 = source instanceof Inet6Address;
    packets = new EchoPacket(ipv6, token);
    try {
      socket =
          Libc.socket(
              ipv6 ? AF_INET6 : AF_INET,
              SOCK_RAW_NONBLOCK_CLOEXEC,
              ipv6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
    } catch (LinkageError e) {
      throw new IOException("JNA cannot be loaded: " + e, e);
    }
    if (socket < 0) {
      throw new IOException(Libc.strerror(Native.getLastError()));
    }
    byte[] address = socketAddress(source);
    int errno = attachFilter();
    if (errno == 0 && Libc.bind(socket, address, address.length) != 0) {
      errno = Native.getLastError();
    }
    if (errno != 0) {
      Libc.close(socket);
      throw new IOException(Libc.strerror(errno));
    }
  }

  /**
   * A raw socket gets all ICMP of the host, which would fill its buffer and displace the replies.
   * This classic BPF program admits replies with our identifier. Returns the error number, or 0.
   */
  private int attachFilter() {
    int[][] program = {
      {packets.ipv6() ? 0x01 : 0xb1, 0, 0, 0}, // X = length of the IP header, if there is one
      {0x50, 0, 0, 0}, // A = type
      {0x15, 0, 3, packets.replyType()},
      {0x48, 0, 0, 4}, // A = identifier
      {0x15, 0, 1, packets.identifier()},
      {0x06, 0, 0, PACKET_BYTES_MAX}, // accept
      {0x06, 0, 0, 0} // drop
    };
    try (Memory filter = new Memory(8L * program.length);
        Memory header = new Memory(2L * Native.POINTER_SIZE)) {
      ByteBuffer code = filter.getByteBuffer(0, filter.size()).order(ByteOrder.nativeOrder());
      for (int[] line : program) {
        code.putShort((short) line[0]).put((byte) line[1]).put((byte) line[2]).putInt(line[3]);
      }
      header.setShort(0, (short) program.length);
      header.setPointer(Native.POINTER_SIZE, filter);
      int result =
          Libc.setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, header, (int) header.size());
      return result == 0 ? 0 : Native.getLastError();
    }
  }

  /** A {@code sockaddr_in} or {@code sockaddr_in6} without a port. */
  private static byte[] socketAddress(InetAddress host) {
    if (host instanceof Inet6Address ipv6) {
      ByteBuffer address = ByteBuffer.allocate(28).order(ByteOrder.nativeOrder());
      address.putShort(0, (short) AF_INET6).put(8, ipv6.getAddress());
      return address.putInt(24, ipv6.getScopeId()).array();
    }
    ByteBuffer address = ByteBuffer.allocate(16).order(ByteOrder.nativeOrder());
    return address.putShort(0, (short) AF_INET).put(4, host.getAddress()).array();
  }

  /** Sends the request {@code number}, and returns whether the kernel has taken it. */
  public synchronized boolean send(InetAddress host, long number) {
    if (closed || (host instanceof Inet6Address) != packets.ipv6()) {
      return false;
    }
    byte[] request = packets.request(number);
    byte[] address = socketAddress(host);
    NativeLong length = new NativeLong(request.length);
    return Libc.sendto(socket, request, length, 0, address, address.length).longValue() >= 0;
  }

  /**
   * Passes on the number of each reply that waits. Returns whether the socket is empty, so that no
   * other reply had come before this call.
   */
  public synchronized boolean read(LongConsumer replied) {
    for (int i = 0; i < READS_MAX && !closed; i++) {
      int length = Libc.recv(socket, received, new NativeLong(received.length), 0).intValue();
      if (length < 0) {
        return Native.getLastError() == EAGAIN;
      }
      packets.repliedNumber(received, length).ifPresent(replied);
    }
    return false;
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      Libc.close(socket);
    }
  }
}
