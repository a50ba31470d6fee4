package dev.starling.chaos.balance;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.observe.TcpEchoServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Open connections to {@link TcpEchoServer}s. Each exchanges a byte at a fixed interval. */
final class Conversations implements AutoCloseable {
  static final Duration INTERVAL = Duration.ofMillis(200);

  /** Covers TCP's retransmissions after an outage of 3 s. */
  private static final int SILENCE_LIMIT_MILLIS = 5_000;

  /**
   * How one connection has ended.
   *
   * @param broken whether it was reset, or an echo was missing for 5 s
   * @param pauseMillis its longest wait for an echo that arrived
   */
  record Fate(String node, boolean broken, long pauseMillis) {}

  private record Connection(String node, Socket socket) {}

  private final List<SocketChannel> channels = new ArrayList<>();
  private final List<Connection> connections = new ArrayList<>();
  private final List<CompletableFuture<Fate>> fates = new ArrayList<>();
  private volatile boolean talking = true;

  /** Opens {@code count} connections to the {@code ips} in turn. They are idle at first. */
  Conversations(Namespace client, List<String> ips, int port, int count) {
    try {
      client.call(
          () -> {
            while (channels.size() < count) {
              channels.add(SocketChannel.open());
            }
            return channels;
          });
      for (int i = 0; i < count; i++) {
        connections.add(connect(channels.get(i).socket(), ips.get(i % ips.size()), port));
      }
    } catch (LabException e) {
      close();
      throw e;
    }
  }

  /** How many of the connections each node has accepted. */
  SortedMap<String, Integer> counts() {
    SortedMap<String, Integer> counts = new TreeMap<>();
    connections.forEach(each -> counts.merge(each.node(), 1, Integer::sum));
    return counts;
  }

  /** Starts the exchanges, at evenly spread moments. */
  void start() {
    for (Connection connection : connections) {
      long delayNanos = INTERVAL.toNanos() * fates.size() / connections.size();
      fates.add(
          CompletableFuture.supplyAsync(
              () -> talk(connection, delayNanos), Thread::startVirtualThread));
    }
  }

  /** Ends the exchanges, and waits for each echo that is due. */
  List<Fate> finish() {
    talking = false;
    return fates.stream().map(CompletableFuture::join).toList();
  }

  @Override
  public void close() {
    talking = false;
    for (SocketChannel channel : channels) {
      try {
        channel.close();
      } catch (IOException _) {
        // The namespace will be removed.
      }
    }
  }

  private static Connection connect(Socket socket, String ip, int port) {
    try {
      socket.connect(new InetSocketAddress(InetAddress.ofLiteral(ip), port), SILENCE_LIMIT_MILLIS);
      socket.setSoTimeout(SILENCE_LIMIT_MILLIS);
      return new Connection(TcpEchoServer.readName(socket), socket);
    } catch (IOException e) {
      throw new LabException("a new connection to " + ip + " failed", e);
    }
  }

  private Fate talk(Connection connection, long delayNanos) {
    long pauseMillis = 0;
    LockSupport.parkNanos(delayNanos);
    try {
      do {
        long sent = System.nanoTime();
        TcpEchoServer.exchange(connection.socket());
        pauseMillis = Math.max(pauseMillis, (System.nanoTime() - sent) / 1_000_000);
        LockSupport.parkNanos(sent + INTERVAL.toNanos() - System.nanoTime());
      } while (talking);
      return new Fate(connection.node(), /* broken= */ false, pauseMillis);
    } catch (IOException _) {
      return new Fate(connection.node(), /* broken= */ true, pauseMillis);
    }
  }
}
