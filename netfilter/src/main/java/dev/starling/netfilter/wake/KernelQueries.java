package dev.starling.netfilter.wake;

import dev.starling.arpndp.link.RawSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** Exchanges messages on a netlink socket, which opens at the first use. For one thread. */
final class KernelQueries implements AutoCloseable {
  private static final short AF_NETLINK = 16;
  private static final int SOCK_RAW = 3;
  private static final int NLM_F_REQUEST = 1;

  /** Holds over ten million sockets. */
  private static final int DATAGRAMS_MAX = 1 << 18;

  /** With real-time priority, a long listing would keep the heartbeats off its core. */
  private static final int DATAGRAMS_PER_TURN = 16;

  /** The kernel fills no datagram beyond this, unless a reader has offered more. */
  private final byte[] datagram = new byte[8_192];

  private final int protocol;
  private @Nullable RawSocket socket;

  KernelQueries(int protocol) {
    this.protocol = protocol;
  }

  /**
   * Sends {@code body} up to its position, and returns the kernel's error, or 0. The kernel writes
   * the reply during the system calls, so an empty socket marks its end.
   */
  @SuppressWarnings("ThreadPriorityCheck")
  int ask(int type, int flags, ByteBuffer body, KernelMessages.Reader reader) throws IOException {
    RawSocket open = socket == null ? new RawSocket(AF_NETLINK, SOCK_RAW, protocol) : socket;
    socket = open;
    byte[] request = new byte[KernelMessages.HEADER_BYTES + body.position()];
    ByteBuffer out = ByteBuffer.wrap(request).order(ByteOrder.nativeOrder());
    out.putInt(out.capacity()).putShort((short) type).putShort((short) (flags | NLM_F_REQUEST));
    out.putLong(0).put(body.slice(0, body.position()));
    try {
      open.send(request, RawSocket.struct(12).putShort(AF_NETLINK).array());
      int errno = 0;
      for (int count = 1; count <= DATAGRAMS_MAX; count++) {
        int length = open.receive(datagram);
        if (length < 0) {
          return errno;
        }
        errno = Math.max(errno, KernelMessages.read(datagram, length, reader));
        if (count % DATAGRAMS_PER_TURN == 0) {
          Thread.yield();
        }
      }
      throw new IOException("the kernel's reply is too long");
    } catch (IOException e) {
      // The rest of this reply must not answer the next request.
      close();
      throw e;
    }
  }

  @Override
  public void close() {
    if (socket != null) {
      socket.close();
      socket = null;
    }
  }
}
