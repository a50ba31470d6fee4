package dev.starling.chaos.balance;

import static dev.starling.chaos.balance.BalanceLab.PLAN;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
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
import java.util.List;

/**
 * Many TCP connections that carry as much as the nodes' links allow. One thread drives all ends.
 */
final class Transfers implements AutoCloseable {
  static final int LINK_MEGABITS = 50;

  /** One of four nodes gets none of them in 4 of 100,000 runs. */
  private static final int CONNECTIONS = 40;

  private static final int PORT = 7001;
  private static final int CONNECT_MILLIS = 5_000;
  private static final int SELECT_MILLIS = 50;
  private static final Duration SLOW_START = Duration.ofSeconds(2);
  private static final Duration MEASURED = Duration.ofSeconds(4);

  enum Direction {
    DOWNLOAD,
    UPLOAD
  }

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 16);
  private final Selector selector = Selector.open();
  private final Direction direction;

  private Transfers(Direction direction) throws IOException {
    this.direction = direction;
  }

  /** Limits both directions of each node's link; the client's link stays fast. */
  static void limitLinks(Network network) {
    for (String node : PLAN.nodes()) {
      limit(network.node(node), Network.CARD);
      limit(network.switchNamespace(), node);
    }
  }

  /** The payload that arrives in Mbit/s, summed over the connections to {@code ip}. */
  static double megabits(Network network, String ip, Direction direction) throws IOException {
    try (var transfers = new Transfers(direction)) {
      transfers.open(network, new InetSocketAddress(InetAddress.ofLiteral(ip), PORT));
      transfers.run(SLOW_START);
      return transfers.run(MEASURED);
    }
  }

  @Override
  public void close() throws IOException {
    try (selector) {
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
    }
  }

  private static void limit(Namespace namespace, String card) {
    Command.run(
        List.of("tc", "-netns", namespace.name(), "-batch", "-"),
        "qdisc add dev %s root tbf rate %smbit burst 64k latency 20ms\n"
            .formatted(card, LINK_MEGABITS));
  }

  private void open(Network network, InetSocketAddress address) throws IOException {
    for (String node : PLAN.nodes()) {
      ServerSocketChannel listener = network.node(node).call(ServerSocketChannel::open);
      listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
      listener.bind(new InetSocketAddress(PORT), CONNECTIONS);
    }
    for (int i = 0; i < CONNECTIONS; i++) {
      SocketChannel client = network.client().call(SocketChannel::open);
      client.socket().connect(address, CONNECT_MILLIS);
      add(client, direction == Direction.UPLOAD);
    }
  }

  private void add(SocketChannel end, boolean sends) throws IOException {
    // A close must discard the unsent bytes, which would slow the next measurement.
    end.setOption(StandardSocketOptions.SO_LINGER, 0);
    end.configureBlocking(false)
        .register(selector, sends ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
  }

  private double run(Duration time) throws IOException {
    long start = System.nanoTime();
    long bytes = 0;
    while (System.nanoTime() - start < time.toNanos()) {
      selector.select(SELECT_MILLIS);
      for (SelectionKey key : selector.selectedKeys()) {
        bytes += serve(key);
      }
      selector.selectedKeys().clear();
    }
    return 8e3 * bytes / (System.nanoTime() - start);
  }

  /** Returns the number of bytes that have arrived. */
  private long serve(SelectionKey key) throws IOException {
    if (key.channel() instanceof ServerSocketChannel listener) {
      for (SocketChannel end; (end = listener.accept()) != null; ) {
        add(end, direction == Direction.DOWNLOAD);
      }
      return 0;
    }
    SocketChannel end = (SocketChannel) key.channel();
    if (key.isWritable()) {
      end.write(buffer.clear());
      return 0;
    }
    long bytes = 0;
    for (int read; (read = end.read(buffer.clear())) > 0; ) {
      bytes += read;
    }
    return bytes;
  }
}
