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
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * TCP connections that stay open between a client and one server. Each carries a byte every 100 ms,
 * at evenly spread moments. A host that gets such a byte for another host's connection resets it.
 */
public final class OpenConnections implements AutoCloseable {
  /** The time between two bytes of one connection. */
  public static final int INTERVAL_MILLIS = 100;

  private static final int PORT = 7781;
  private static final int CONNECT_MILLIS = 5_000;

  /** Covers TCP's retransmission after an outage of some seconds. */
  private static final Duration DELIVERY_LIMIT = Duration.ofSeconds(5);

  private final List<Closeable> sockets = new ArrayList<>();
  private final List<Connection> connections = new ArrayList<>();
  private final Thread sender;
  private volatile boolean sending = true;

  /** Opens {@code count} connections to {@code ip}, which {@code server} must serve now. */
  public OpenConnections(Namespace client, Namespace server, String ip, int count) {
    try {
      InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral(ip), PORT);
      ServerSocketChannel listener = server.call(() -> ServerSocketChannel.open().bind(address));
      sockets.add(listener);
      listener.socket().setSoTimeout(CONNECT_MILLIS);
      for (int i = 0; i < count; i++) {
        connections.add(connect(client.call(SocketChannel::open), listener, address));
      }
    } catch (IOException e) {
      closeSockets();
      throw new LabException("cannot open a connection to " + ip, e);
    }
    sender = Thread.ofPlatform().name("open-connections").daemon().start(this::send);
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

  private Connection connect(
      SocketChannel client, ServerSocketChannel listener, InetSocketAddress address)
      throws IOException {
    sockets.add(client);
    client.setOption(StandardSocketOptions.TCP_NODELAY, true);
    client.socket().connect(address, CONNECT_MILLIS);
    SocketChannel server = listener.socket().accept().getChannel();
    sockets.add(server);
    client.configureBlocking(false);
    server.configureBlocking(false);
    return new Connection(client, server);
  }

  private void send() {
    long step = Duration.ofMillis(INTERVAL_MILLIS).toNanos() / connections.size();
    long due = System.nanoTime();
    for (int next = 0; sending; next = (next + 1) % connections.size()) {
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
