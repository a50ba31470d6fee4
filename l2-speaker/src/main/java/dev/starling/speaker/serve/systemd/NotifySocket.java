package dev.starling.speaker.serve.systemd;

import com.sun.jna.Native;
import dev.starling.arpndp.libc.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** Sends datagrams to a Unix socket without blocking. The JDK has only stream sockets for that. */
final class NotifySocket implements SystemdNotifier.Sender {
  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM_NONBLOCK_CLOEXEC = 2 | 0x800 | 0x80000;
  private static final int MSG_NOSIGNAL = 0x4000;
  private static final int PATH_BYTES_MAX = 107;

  private final byte[] address;

  /**
   * Creates a sender.
   *
   * @param name an absolute path, or {@code @} and a name in the abstract namespace
   * @throws IllegalArgumentException for any other name
   */
  NotifySocket(String name) {
    address = address(name);
  }

  /** Returns the {@code sockaddr_un}. An abstract name ends with the address, not with a NUL. */
  static byte[] address(String name) {
    byte[] path = name.getBytes(StandardCharsets.UTF_8);
    if (path.length < 2 || path.length > PATH_BYTES_MAX || (path[0] != '/' && path[0] != '@')) {
      throw new IllegalArgumentException(
          "NOTIFY_SOCKET=%s is not an absolute path or @name of at most %s bytes"
              .formatted(name, PATH_BYTES_MAX));
    }
    if (path[0] == '@') {
      path[0] = 0;
    }
    return ByteBuffer.allocate(Short.BYTES + path.length)
        .order(ByteOrder.nativeOrder())
        .putShort((short) AF_UNIX)
        .put(path)
        .array();
  }

  @Override
  public void send(String message) throws IOException {
    byte[] data = message.getBytes(StandardCharsets.UTF_8);
    try {
      int socket = Libc.socket(AF_UNIX, SOCK_DGRAM_NONBLOCK_CLOEXEC, 0);
      check(socket);
      try {
        check(Libc.sendto(socket, data, data.length, MSG_NOSIGNAL, address, address.length));
      } finally {
        Libc.close(socket);
      }
    } catch (LinkageError e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static void check(int result) throws IOException {
    if (result < 0) {
      int errno = Native.getLastError();
      throw new IOException("[" + errno + "] " + Libc.strerror(errno));
    }
  }
}
