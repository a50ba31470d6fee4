package dev.starling.chaos;

import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.observe.EchoServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/** The TCP workload of one node: answers each connection with the node's name. */
public final class TcpNameServer implements AutoCloseable {
  private final ServerSocketChannel server;
  private final String node;

  public TcpNameServer(Namespace namespace, String node) {
    this.node = node;
    server =
        namespace.call(
            () -> ServerSocketChannel.open().bind(new InetSocketAddress(EchoServer.PORT)));
    Thread.ofPlatform().name(namespace.name() + "-tcp").daemon().start(this::serve);
  }

  private void serve() {
    while (server.isOpen()) {
      try (SocketChannel client = server.accept()) {
        client.write(StandardCharsets.UTF_8.encode(node));
      } catch (IOException e) {
        // The server was closed, or the client is gone; the client's log shows the latter.
      }
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
