package dev.starling.chaos.bgp.router;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import dev.starling.chaos.netns.LabException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A netlink socket that receives the routes of the caller's namespace, and then each change. Unlike
 * {@code ip monitor} it can force a buffer that holds a burst of thousands of routes.
 */
final class RouteSocket implements AutoCloseable {
  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW_CLOEXEC = 0x80003;
  private static final int SOL_SOCKET = 1;
  private static final int SO_RCVTIMEO = 20;
  private static final int SO_RCVBUFFORCE = 33;
  private static final int IPV4_AND_IPV6_ROUTES = 0x440;
  private static final short RTM_GETROUTE = 26;
  private static final short REQUEST_DUMP = 0x301;
  private static final int EINTR = 4;
  private static final int EAGAIN = 11;
  private static final Libc LIBC = Native.load("c", Libc.class);

  /** The C library's socket calls. */
  public interface Libc extends Library {
    /** socket(2). */
    int socket(int domain, int type, int protocol) throws LastErrorException;

    /** setsockopt(2). */
    int setsockopt(int fd, int level, int name, byte[] value, int size) throws LastErrorException;

    /** bind(2). */
    int bind(int fd, byte[] address, int size) throws LastErrorException;

    /** write(2). */
    long write(int fd, byte[] bytes, long size) throws LastErrorException;

    /** read(2). */
    long read(int fd, ByteBuffer bytes, long size) throws LastErrorException;

    /** close(2). */
    int close(int fd);
  }

  private final int fd = LIBC.socket(AF_NETLINK, SOCK_RAW_CLOEXEC, 0);
  private final ByteBuffer buffer =
      ByteBuffer.allocateDirect(1 << 16).order(ByteOrder.nativeOrder());

  RouteSocket() {
    LIBC.setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, struct(4).putInt(1 << 25).array(), 4);
    LIBC.setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, struct(16).putLong(0, 1).array(), 16);
    LIBC.bind(
        fd, struct(12).putShort((short) AF_NETLINK).putInt(8, IPV4_AND_IPV6_ROUTES).array(), 12);
    LIBC.write(fd, struct(28).putInt(28).putShort(RTM_GETROUTE).putShort(REQUEST_DUMP).array(), 28);
  }

  /** Blocks until the next datagram, which is empty after a second of silence. */
  ByteBuffer receive() {
    try {
      long length = LIBC.read(fd, buffer.clear(), buffer.capacity());
      return buffer.limit((int) length);
    } catch (LastErrorException e) {
      if (e.getErrorCode() != EAGAIN && e.getErrorCode() != EINTR) {
        throw new LabException("cannot read the changes of the kernel's routes", e);
      }
      return buffer.limit(0);
    }
  }

  @Override
  public void close() {
    LIBC.close(fd);
  }

  private static ByteBuffer struct(int size) {
    return ByteBuffer.allocate(size).order(ByteOrder.nativeOrder());
  }
}
