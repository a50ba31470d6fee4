package dev.starling.chaos.observe;

import dev.starling.chaos.netns.Namespace;
import java.util.List;

/**
 * The application of one node: an echo behind each service IP, and a TCP port that a health check
 * can test and that answers with the node's name.
 */
public final class Application implements AutoCloseable {
  /** The TCP port, on all addresses. */
  public static final int PORT = 7780;

  private final List<EchoServer> echoes;
  private final TcpServer listener;

  /** Starts the application. The namespace must have each of {@code ips} now. */
  public Application(Namespace namespace, String node, List<String> ips) {
    echoes = ips.stream().map(ip -> new EchoServer(namespace, node, ip)).toList();
    listener = TcpServer.naming(namespace, node, PORT);
  }

  /**
   * Closes the TCP port and silences the echoes, and returns the moment before. The echoes keep
   * their sockets: a standby of keepalived has no address to bind them to again.
   */
  public long kill() {
    long nanos = System.nanoTime();
    echoes.forEach(echo -> echo.mute(true));
    listener.close();
    return nanos;
  }

  /** Starts the application if it was killed, and returns the moment before. */
  public long restart() {
    long nanos = System.nanoTime();
    echoes.forEach(echo -> echo.mute(false));
    listener.restart();
    return nanos;
  }

  @Override
  public void close() {
    kill();
    echoes.forEach(EchoServer::close);
  }
}
