package dev.starling.netfilter;

import dev.starling.arpndp.link.NetlinkSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges messages with netfilter. For one thread. The socket stays open, because closing one can
 * hold the lock of nf_tables for tens of milliseconds.
 */
final class Nfnetlink implements AutoCloseable {
  /** Holds over ten million conntrack entries. */
  private static final int DATAGRAMS_MAX = 1 << 17;

  /** With real-time priority, a long listing would keep the heartbeats off its core for 100 ms. */
  private static final int DATAGRAMS_PER_TURN = 16;

  /** An error quotes its request, whose attributes have up to 64 KiB. */
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(66 * 1_024);

  private final Opener opener;
  private @Nullable NetlinkSocket socket;

  interface Opener {
    NetlinkSocket open() throws IOException;
  }

  Nfnetlink() {
    this(NetlinkSocket::netfilter);
  }

  Nfnetlink(Opener opener) {
    this.opener = opener;
  }

  void send(Request request) throws IOException {
    exchange(request, _ -> true);
  }

  /**
   * Returns whether the reader has taken the whole reply. The kernel writes it during the system
   * calls, so an empty socket marks its end.
   */
  @SuppressWarnings("ThreadPriorityCheck")
  boolean exchange(Request request, Reply.Reader reader) throws IOException {
    NetlinkSocket open = socket == null ? opener.open() : socket;
    socket = open;
    var reply = new Reply(buffer);
    boolean empty = false;
    try {
      open.send(request.toBytes());
      for (int datagrams = 0; !empty && datagrams < DATAGRAMS_MAX; datagrams++) {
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
        close();
      }
    }
    if (reply.errno != 0) {
      throw new RefusedException(reply.errno);
    }
    return empty;
  }

  /** Like {@link #exchange}, but returns false if the request's object does not exist. */
  boolean ifPresent(Request request, Reply.Reader reader) throws IOException {
    try {
      return exchange(request, reader);
    } catch (RefusedException e) {
      if (e.errno != RefusedException.ENOENT) {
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
