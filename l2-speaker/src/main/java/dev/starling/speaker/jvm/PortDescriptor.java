package dev.starling.speaker.jvm;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A duplicate of the cluster socket's file descriptor, with a high number, so that the port closes
 * first in a crash. Linux releases a dead process's files from the highest descriptor down. Each
 * capture and inotify instance waits for the kernel's grace periods, and would delay the crash
 * hint.
 */
public final class PortDescriptor implements AutoCloseable {
  /** The highest number under the usual limit of 1,024 open files. */
  static final int NUMBER = 1023;

  private static final Logger LOG = LoggerFactory.getLogger(PortDescriptor.class);
  private static final int F_DUPFD_CLOEXEC = 1030;
  private static final int SOL_SOCKET = 1;
  private static final int SO_PROTOCOL = 38;
  private static final int IPPROTO_UDP = 17;
  private static final int AF_INET = 2;
  private static final int SOCKADDR_IN6_BYTES = 28;

  private static final class Libc {
    static {
      Native.register(Libc.class, Platform.C_LIBRARY_NAME);
    }

    static native int getsockopt(int socket, int level, int name, int[] value, int[] length);

    static native int getsockname(int socket, byte[] address, int[] length);

    static native int fcntl(int descriptor, int command, int argument);

    static native int close(int descriptor);
  }

  private final InetSocketAddress local;
  private int duplicate = -1;
  private boolean closed;

  public PortDescriptor(InetAddress bind, int port) {
    local = new InetSocketAddress(bind, port);
  }

  /** Duplicates the descriptor on a new thread, since that may block. The port must be bound. */
  public void begin() {
    Thread.ofPlatform().daemon().name("port-descriptor").start(this::open);
  }

  /** A failure only delays the crash hint, so it is no error. */
  synchronized void open() {
    if (closed || duplicate >= 0 || !Platform.isLinux()) {
      return;
    }
    try {
      // Java does not reveal a socket's descriptor.
      int socket = IntStream.range(0, NUMBER).filter(this::isClusterSocket).findFirst().orElse(-1);
      duplicate = Libc.fcntl(socket, F_DUPFD_CLOEXEC, NUMBER);
      if (duplicate < 0) {
        LOG.debug("no high descriptor for {}: error {}", local, Native.getLastError());
      }
    } catch (LinkageError e) {
      LOG.debug("no high descriptor for {}", local, e);
    }
  }

  private boolean isClusterSocket(int descriptor) {
    int[] protocol = {0};
    byte[] name = new byte[SOCKADDR_IN6_BYTES];
    return Libc.getsockopt(descriptor, SOL_SOCKET, SO_PROTOCOL, protocol, lengthOf(Integer.BYTES))
            == 0
        && protocol[0] == IPPROTO_UDP
        && Libc.getsockname(descriptor, name, lengthOf(name.length)) == 0
        && local.equals(parse(name));
  }

  private static int[] lengthOf(int bytes) {
    return new int[] {bytes};
  }

  /** Reads a {@code sockaddr_in} or {@code sockaddr_in6}. An IPv4-mapped address becomes IPv4. */
  private static InetSocketAddress parse(byte[] name) {
    boolean ipv4 = ByteBuffer.wrap(name).order(ByteOrder.nativeOrder()).getShort() == AF_INET;
    byte[] ip = ipv4 ? Arrays.copyOfRange(name, 4, 8) : Arrays.copyOfRange(name, 8, 24);
    try {
      return new InetSocketAddress(InetAddress.getByAddress(ip), ByteBuffer.wrap(name).getChar(2));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an address has 4 or 16 bytes", e);
    }
  }

  /** Call it before the socket is closed, because the duplicate keeps the port bound. */
  @Override
  public synchronized void close() {
    closed = true;
    if (duplicate >= 0) {
      Libc.close(duplicate);
      duplicate = -1;
    }
  }
}
