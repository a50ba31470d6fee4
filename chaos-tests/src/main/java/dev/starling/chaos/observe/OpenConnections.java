package dev.starling.chaos.observe;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * TCP connections that stay open between a client and one server. Each carries a byte every 100 ms,
 * at evenly spread moments. A host that gets such a byte for another host's connection resets it.
 */
public final class OpenConnections implements AutoCloseable {
  /** The time between two bytes of one connection. */
  public static final int INTERVAL_MILLIS = 100;

  private static final int PORT = 7783;
  private static final int CONNECT_MILLIS = 5_000;

  /** Covers TCP's retransmission after an outage of some seconds. */
  private static final Duration DELIVERY_LIMIT = Duration.ofSeconds(5);

  private final List<Closeable> sockets = new ArrayList<>();
  private final List<Connection> connections = new ArrayList<>();
  private final Thread sender;
  private volatile boolean sending = true;

  /** Opens {@code count} connections to {@code ip}, which {@code server} must serve now. */
  public OpenConnections(Namespace client, Namespace server, String ip, int count) {
    this(client, List.of(server), ip, count, count);
  }

  /** Opens connections that any of {@code servers} may get. All but {@code busy} stay idle. */
  @Internal
  public OpenConnections(
      Namespace client, List<Namespace> servers, String ip, int count, int busy) {
    try (Selector listeners = Selector.open()) {
      InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral(ip), PORT);
      for (Namespace server : servers) {
        ServerSocketChannel listener = server.call(() -> ServerSocketChannel.open().bind(address));
        sockets.add(listener);
        listener.configureBlocking(false).register(listeners, SelectionKey.OP_ACCEPT);
      }
      for (int i = 0; i < count; i++) {
        connections.add(connect(client.call(SocketChannel::open), listeners, address));
      }
      for (SelectionKey listener : listeners.keys()) {
        listener.channel().close();
      }
    } catch (IOException e) {
      closeSockets();
      throw new LabException("cannot open a connection to " + ip, e);
    }
    sender = Thread.ofPlatform().name("open-connections").daemon().start(() -> send(busy));
  }

  /** Counts the clients whose wait for an answer has ended with an error. It sends nothing. */
  @Internal
  public int woken() {
    return (int) connections.stream().filter(Connection::isWoken).count();
  }

  /** Sends a last byte on each connection, and counts those that failed to deliver every byte. */
  public int broken() {
    stopSending();
    connections.forEach(Connection::send);
    Patience.within(
        DELIVERY_LIMIT,
        () -> connections.stream().allMatch(each -> each.reset || each.isDelivered()));
    return (int) connections.stream().filter(each -> each.reset || !each.isDelivered()).count();
  }

  @Override
  public void close() {
    stopSending();
    closeSockets();
  }

  private Connection connect(SocketChannel client, Selector listeners, InetSocketAddress address)
      throws IOException {
    sockets.add(client);
    client.setOption(StandardSocketOptions.TCP_NODELAY, true);
    client.socket().connect(address, CONNECT_MILLIS);
    listeners.selectedKeys().clear();
    if (listeners.select(CONNECT_MILLIS) == 0) {
      throw new IOException("none of the servers got it");
    }
    SocketChannel server =
        ((ServerSocketChannel) listeners.selectedKeys().iterator().next().channel()).accept();
    sockets.add(server);
    client.configureBlocking(false);
    server.configureBlocking(false);
    return new Connection(client, server);
  }

  private void send(int busy) {
    if (busy == 0) {
      return;
    }
    long step = Duration.ofMillis(INTERVAL_MILLIS).toNanos() / busy;
    long due = System.nanoTime();
    for (int next = 0; sending; next = (next + 1) % busy) {
      connections.get(next).send();
      due += step;
      LockSupport.parkNanos(due - System.nanoTime());
    }
  }

  private void stopSending() {
    sending = false;
    try {
      sender.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void closeSockets() {
    for (Closeable socket : sockets) {
      try {
        socket.close();
      } catch (IOException _) {
        // The count is taken, and the namespace will be removed.
      }
    }
  }

  /** Both ends of one connection. One thread at a time uses it. */
  private static final class Connection {
    private final SocketChannel client;
    private final SocketChannel server;
    private long underWay;
    private boolean reset;

    Connection(SocketChannel client, SocketChannel server) {
      this.client = client;
      this.server = server;
    }

    void send() {
      try {
        underWay += reset ? 0 : client.write(ByteBuffer.allocate(1));
      } catch (IOException _) {
        reset = true;
      }
    }

    boolean isWoken() {
      try {
        return client.read(ByteBuffer.allocate(1)) < 0;
      } catch (IOException _) {
        return true;
      }
    }

    boolean isDelivered() {
      try {
        underWay -= Math.max(0, server.read(ByteBuffer.allocate(4096)));
        return underWay == 0;
      } catch (IOException _) {
        reset = true;
        return false;
      }
    }
  }
}
