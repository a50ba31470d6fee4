package dev.starling.membership.jgroups;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/**
 * A second socket on the cluster port, on which no thread waits. It gets the datagrams that begin
 * with {@link #MARK}. One thread may read while another sends. No call follows {@link #close}.
 */
public interface HeartbeatSocket extends AutoCloseable {
  /** Precedes the sealed frame of a routine heartbeat. No frame has this version. */
  byte MARK = 0x51;

  /** The longest datagram that {@link #read} passes on whole. */
  int BYTES_MAX = 1_472;

  /** Passes on a limited number of the waiting datagrams. Never blocks. */
  void read(Reader reader);

  /** Queues {@link #MARK} and a frame for {@link #flush}. Returns false if they do not fit. */
  boolean queue(InetAddress host, int port, byte[] frame);

  /** Sends the queue, and returns how many datagrams the kernel has refused. Never blocks. */
  int flush();

  @Override
  void close();

  /** Takes datagrams. */
  @FunctionalInterface
  interface Reader {
    /**
     * Takes one datagram, whose array is used again afterwards.
     *
     * @param arrivedNanos by {@link System#nanoTime}. The sender's lease needs this to be no
     *     earlier than the true arrival, so it is the time of reading after a step of the wall
     *     clock
     */
    void accept(InetSocketAddress source, byte[] datagram, int length, long arrivedNanos);
  }

  /** Opens the socket once the cluster port is bound. */
  @FunctionalInterface
  interface Opener {
    /** {@code refused} hears, on any thread, of each host that reports its cluster port closed. */
    HeartbeatSocket open(Consumer<InetAddress> refused) throws IOException;
  }
}
