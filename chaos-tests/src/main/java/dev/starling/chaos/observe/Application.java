package dev.starling.chaos.observe;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The application of one node: an echo behind each service IP, and a TCP port that a health check
 * can test and that answers with the node's name.
 */
public final class Application implements AutoCloseable {
  /** The TCP port, on all addresses. */
  public static final int PORT = 7780;

  private final Namespace namespace;
  private final String node;
  private final List<EchoServer> echoes;
  private volatile ServerSocketChannel listener;

  /** Starts the application. The namespace must have each of {@code ips} now. */
  public Application(Namespace namespace, String node, List<String> ips) {
    this.namespace = namespace;
    this.node = node;
    echoes = ips.stream().map(ip -> new EchoServer(namespace, node, ip)).toList();
    listener = listen();
  }

  /**
   * Closes the TCP port and silences the echoes, and returns the moment before. The echoes keep
   * their sockets: a standby of keepalived has no address to bind them to again.
   */
  public long kill() {
    long nanos = System.nanoTime();
    echoes.forEach(echo -> echo.mute(true));
    try {
      listener.close();
    } catch (IOException e) {
      throw new LabException("cannot close the application's port", e);
    }
    return nanos;
  }

  /** Starts the application if it was killed, and returns the moment before. */
  public long restart() {
    long nanos = System.nanoTime();
    echoes.forEach(echo -> echo.mute(false));
    if (!listener.isOpen()) {
      listener = listen();
    }
    return nanos;
  }

  @Override
  public void close() {
    kill();
    echoes.forEach(EchoServer::close);
  }

  private ServerSocketChannel listen() {
    ServerSocketChannel channel =
        namespace.call(() -> ServerSocketChannel.open().bind(new InetSocketAddress(PORT)));
    Thread.ofPlatform().name(namespace.name() + "-app").daemon().start(() -> serve(channel));
    return channel;
  }

  private void serve(ServerSocketChannel channel) {
    while (channel.isOpen()) {
      try (SocketChannel client = channel.accept()) {
        client.write(StandardCharsets.UTF_8.encode(node));
      } catch (IOException _) {
        // The application was killed, or a health check has closed its connection.
      }
    }
  }
}
