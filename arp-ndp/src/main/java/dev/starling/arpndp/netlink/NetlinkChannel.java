package dev.starling.arpndp.netlink;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges messages with the kernel. For one thread. The socket opens at the first use and stays
 * open, because closing one can hold the lock of nf_tables for tens of milliseconds.
 */
public final class NetlinkChannel implements AutoCloseable {
  /** Yield this often: at real-time priority a long dump would delay heartbeats by 100 ms. */
  private static final int DATAGRAMS_PER_TURN = 16;

  private final Opener opener;
  private final ByteBuffer buffer;
  private final int datagramsMax;
  private @Nullable NetlinkSocket socket;

  /** Opens the socket of one protocol. */
  public interface Opener {
    NetlinkSocket open() throws IOException;
  }

  private NetlinkChannel(Opener opener, int datagramBytes, int datagramsMax) {
    this.opener = opener;
    this.buffer = ByteBuffer.allocateDirect(datagramBytes);
    this.datagramsMax = datagramsMax;
  }

  /** Returns a channel to conntrack and nf_tables. */
  public static NetlinkChannel netfilter() {
    return large(NetlinkSocket::netfilter);
  }

  /**
   * Returns a channel whose buffer fits an error that quotes a request of 64 KiB. It accepts dumps
   * of over ten million conntrack entries.
   */
  public static NetlinkChannel large(Opener opener) {
    return new NetlinkChannel(opener, 66 * 1_024, 1 << 17);
  }

  /**
   * Returns a channel for short requests. The kernel keeps its datagrams within 8 KiB unless the
   * reader offers a larger buffer. The channel accepts dumps of over ten million sockets.
   */
  public static NetlinkChannel small(Opener opener) {
    return new NetlinkChannel(opener, 8 * 1_024, 1 << 18);
  }

  public void send(NetlinkRequestWriter request) throws IOException {
    exchange(request, _ -> true);
  }

  /**
   * Returns whether the reader has taken the whole reply.
   *
   * @throws NetlinkRefusedException if the kernel reports an error
   */
  public boolean exchange(NetlinkRequestWriter request, NetlinkReplyReader.Reader reader)
      throws IOException {
    var reply = new NetlinkReplyReader(buffer);
    boolean whole = transfer(request, reply, reader);
    if (reply.errno() != 0) {
      throw new NetlinkRefusedException(reply.errno());
    }
    return whole;
  }

  /** Returns the kernel's error, or 0. The reader must take the whole reply. */
  public int attempt(NetlinkRequestWriter request, NetlinkReplyReader.Reader reader)
      throws IOException {
    var reply = new NetlinkReplyReader(buffer);
    if (!transfer(request, reply, reader)) {
      throw new NetlinkException("the kernel's reply is too long");
    }
    return reply.errno();
  }

  /** The kernel writes the reply during the system calls, so an empty socket marks its end. */
  @SuppressWarnings("ThreadPriorityCheck")
  private boolean transfer(
      NetlinkRequestWriter request, NetlinkReplyReader reply, NetlinkReplyReader.Reader reader)
      throws IOException {
    NetlinkSocket open = socket == null ? opener.open() : socket;
    socket = open;
    boolean empty = false;
    try {
      open.send(request);
      for (int datagrams = 0; !empty && datagrams < datagramsMax; datagrams++) {
        if (datagrams % DATAGRAMS_PER_TURN == DATAGRAMS_PER_TURN - 1) {
          Thread.yield();
        }
        int length = open.receive(buffer);
        empty = length < 0;
        if (!reply.read(length, reader)) {
          break;
        }
      }
    } finally {
      if (!empty) {
        // Discard the unread datagrams, which would be mistaken for the next reply.
        close();
      }
    }
    return empty;
  }

  /** Like {@link #exchange}, but returns false if the request's object does not exist. */
  public boolean ifPresent(NetlinkRequestWriter request, NetlinkReplyReader.Reader reader)
      throws IOException {
    try {
      return exchange(request, reader);
    } catch (NetlinkRefusedException e) {
      if (e.errno != NetlinkException.ENOENT) {
        throw e;
      }
      return false;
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
