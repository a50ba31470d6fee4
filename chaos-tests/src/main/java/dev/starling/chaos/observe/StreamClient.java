package dev.starling.chaos.observe;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * TCP connections that stay open, and carry single bytes at evenly spread moments. A host that gets
 * such a byte for another host's connection resets it.
 */
public final class StreamClient implements AutoCloseable {
  /** Of {@link #oneWay} connections. A byte may take any time, until {@link #finish}. */
  public static final Timing ONE_WAY = new Timing(100, 5_000, Integer.MAX_VALUE);

  /** The usual timing of {@link #echoed} connections. */
  public static final Timing ECHOED = new Timing(200, 5_000, 5_000);

  private static final int ONE_WAY_PORT = 7783;

  /** Covers TCP's retransmissions after an outage of 3 s. */
  private static final Duration FINISH_LIMIT = Duration.ofSeconds(5);

  /** The time between two bytes of a connection, and the limits for connecting and for a byte. */
  public record Timing(int intervalMillis, int connectMillis, int silenceMillis) {}

  /**
   * What has happened to a connection.
   *
   * @param node the name in the server's greeting; empty without one
   * @param brokenNanos when it was found reset, closed or silent
   * @param pauseMillis its longest wait for a byte that arrived
   */
  public record Fate(String node, long openedNanos, OptionalLong brokenNanos, long pauseMillis) {
    public boolean broken() {
      return brokenNanos.isPresent();
    }
  }

  private interface Opening {
    void open(StreamClient streams) throws IOException;
  }

  private final Timing timing;
  private final List<Closeable> sockets = new ArrayList<>();
  private final List<Connection> connections = new ArrayList<>();
  private final ByteBuffer buffer = ByteBuffer.allocate(4_096);
  private final Selector arrivals;
  private @Nullable Ticker ticker;

  private StreamClient(Namespace client, Timing timing, int busy, Opening opening) {
    this.timing = timing;
    try {
      arrivals = Selector.open();
      sockets.add(arrivals);
      opening.open(this);
    } catch (IOException | LabException e) {
      close();
      throw new LabException("cannot open connection " + (connections.size() + 1), e);
    }
    if (busy > 0) {
      Duration step = Duration.ofMillis(timing.intervalMillis()).dividedBy(busy);
      ticker = new Ticker(client, "streams", step, run -> tick(Math.floorMod(run, busy)));
    }
  }

  /** Opens {@code count} connections to an echoing server on each of {@code ips}. */
  public static StreamClient echoed(Namespace client, List<String> ips, int port, int count) {
    return echoed(client, ips, port, count, ECHOED);
  }

  /** The same with another timing. */
  public static StreamClient echoed(
      Namespace client, List<String> ips, int port, int count, Timing timing) {
    int all = count * ips.size();
    return new StreamClient(client, timing, all, it -> it.openEchoed(client, ips, port, all));
  }

  /**
   * Opens connections that one of {@code servers} must get, and holds both ends: nothing is sent
   * back, and no listener stays. All but {@code busy} of them are idle.
   */
  public static StreamClient oneWay(
      Namespace client, List<Namespace> servers, String ip, int count, int busy) {
    return new StreamClient(client, ONE_WAY, busy, it -> it.openOneWay(client, servers, ip, count));
  }

  /** The state of each connection so far. */
  public synchronized List<Fate> fates() {
    return connections.stream()
        .map(it -> new Fate(it.node, it.openedNanos, it.brokenNanos, it.pauseMillis))
        .toList();
  }

  /** Ends the traffic with a last byte on each connection, which breaks unless all bytes arrive. */
  public synchronized List<Fate> finish() {
    connections.forEach(Connection::send);
    connections.forEach(each -> each.finished = true);
    Patience.within(
        FINISH_LIMIT,
        () -> {
          receive();
          return connections.stream().noneMatch(Connection::waits);
        });
    connections.stream().filter(Connection::waits).forEach(Connection::fail);
    return fates();
  }

  /** Calls {@link #finish}, and counts the broken connections. */
  public int broken() {
    return (int) finish().stream().filter(Fate::broken).count();
  }

  /** Counts the one-way clients whose wait for an answer has ended in an error. Sends nothing. */
  public synchronized int woken() {
    return (int) connections.stream().filter(each -> read(each.client) < 0).count();
  }

  @Override
  public void close() {
    if (ticker != null) {
      ticker.close();
    }
    for (Closeable socket : sockets) {
      try {
        socket.close();
      } catch (IOException _) {
        // The namespace will be removed.
      }
    }
  }

  private void openEchoed(Namespace client, List<String> ips, int port, int count)
      throws IOException {
    for (int i = 0; i < count; i++) {
      SocketChannel channel = connect(client, ips.get(i % ips.size()), port);
      String node = TcpServer.exchange(channel.socket()).getFirst();
      connections.add(new Connection(node, channel, channel));
    }
  }

  private void openOneWay(Namespace client, List<Namespace> servers, String ip, int count)
      throws IOException {
    try (Selector listeners = Selector.open()) {
      var address = new InetSocketAddress(InetAddress.ofLiteral(ip), ONE_WAY_PORT);
      for (Namespace server : servers) {
        ServerSocketChannel listener = server.call(() -> ServerSocketChannel.open().bind(address));
        sockets.add(listener);
        listener.configureBlocking(false).register(listeners, SelectionKey.OP_ACCEPT);
      }
      for (int i = 0; i < count; i++) {
        SocketChannel channel = connect(client, ip, ONE_WAY_PORT);
        listeners.selectedKeys().clear();
        if (listeners.select(timing.connectMillis()) == 0) {
          throw new IOException("none of the servers got the connection to " + ip);
        }
        var listener = (ServerSocketChannel) listeners.selectedKeys().iterator().next().channel();
        SocketChannel accepted = listener.accept();
        sockets.add(accepted);
        connections.add(new Connection("", channel, accepted));
      }
      for (SelectionKey listener : listeners.keys()) {
        listener.channel().close();
      }
    }
  }

  private SocketChannel connect(Namespace client, String ip, int port) throws IOException {
    SocketChannel channel = client.call(SocketChannel::open);
    sockets.add(channel);
    Socket socket = channel.socket();
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(timing.connectMillis());
    try {
      socket.connect(
          new InetSocketAddress(InetAddress.ofLiteral(ip), port), timing.connectMillis());
    } catch (IOException e) {
      throw new LabException("to " + ip, e);
    }
    return channel;
  }

  private synchronized void tick(int index) {
    receive();
    Connection next = connections.get(index);
    if (next.waits() && next.waitedMillis() > timing.silenceMillis()) {
      next.fail();
    }
    boolean awaitsEcho = next.waits() && next.client.equals(next.destination);
    if (!next.finished && !awaitsEcho) {
      next.send();
    }
  }

  private void receive() {
    try {
      arrivals.selectNow(key -> ((Connection) key.attachment()).takeBytes());
    } catch (IOException _) {
      connections.forEach(Connection::fail);
    }
  }

  /** The number of bytes that have arrived, or -1 if the connection has ended. */
  private int read(SocketChannel channel) {
    try {
      return channel.read(buffer.clear());
    } catch (IOException _) {
      return -1;
    }
  }

  /** Bytes go from the client's end to a destination: the same end if they are echoed. */
  private final class Connection {
    private final String node;
    private final SocketChannel client;
    private final SocketChannel destination;
    private final SelectionKey key;
    private final long openedNanos = System.nanoTime();
    private OptionalLong brokenNanos = OptionalLong.empty();
    private boolean finished;
    private long underWay;
    private long waitsSinceNanos;
    private long pauseMillis;

    Connection(String node, SocketChannel client, SocketChannel destination) throws IOException {
      this.node = node;
      this.client = client;
      this.destination = destination;
      client.configureBlocking(false);
      key = destination.configureBlocking(false).register(arrivals, SelectionKey.OP_READ, this);
    }

    boolean waits() {
      return underWay != 0 && brokenNanos.isEmpty();
    }

    long waitedMillis() {
      return (System.nanoTime() - waitsSinceNanos) / 1_000_000;
    }

    void send() {
      waitsSinceNanos = underWay == 0 ? System.nanoTime() : waitsSinceNanos;
      try {
        underWay += client.write(buffer.clear().limit(1));
      } catch (IOException _) {
        fail();
      }
    }

    void takeBytes() {
      int bytes = read(destination);
      if (bytes < 0 || waitedMillis() > timing.silenceMillis()) {
        fail();
      } else {
        underWay -= bytes;
        pauseMillis = Math.max(pauseMillis, waitedMillis());
      }
    }

    void fail() {
      brokenNanos = OptionalLong.of(brokenNanos.orElse(System.nanoTime()));
      key.cancel();
    }
  }
}
