package dev.starling.chaos.observe;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/** An application on a TCP port: it sends a line with its host's name, and then echoes. */
@Internal
public final class TcpEchoServer {
  private static final int BUFFER_BYTES = 64;
  private static final int NAME_LIMIT = 16;

  private final Namespace namespace;
  private final String host;
  private final int port;
  private final Set<SocketChannel> clients = ConcurrentHashMap.newKeySet();
  private @Nullable ServerSocketChannel listener;

  public TcpEchoServer(Namespace namespace, String host, int port) {
    this.namespace = namespace;
    this.host = host;
    this.port = port;
  }

  public synchronized void start() {
    ServerSocketChannel channel =
        namespace.call(() -> ServerSocketChannel.open().bind(new InetSocketAddress(port)));
    listener = channel;
    Thread.ofVirtual().start(() -> accept(channel));
  }

  /** Closes the port and resets its connections, as the end of a process does. Idempotent. */
  public synchronized void stop() {
    try {
      if (listener != null) {
        listener.close();
      }
    } catch (IOException e) {
      throw new LabException("cannot close a port of " + host, e);
    }
    for (SocketChannel client : clients) {
      try (client) {
        client.setOption(StandardSocketOptions.SO_LINGER, 0);
      } catch (IOException _) {
        // The client has closed it meanwhile.
      }
    }
  }

  /** For a client: reads the host's name from a new connection. */
  public static String readName(Socket socket) throws IOException {
    StringBuilder name = new StringBuilder();
    for (char next = read(socket);
        next != '\n' && name.length() < NAME_LIMIT;
        next = read(socket)) {
      name.append(next);
    }
    return name.toString();
  }

  /** For a client: sends a byte, and waits for its echo. */
  public static void exchange(Socket socket) throws IOException {
    socket.getOutputStream().write('x');
    read(socket);
  }

  private static char read(Socket socket) throws IOException {
    int next = socket.getInputStream().read();
    if (next < 0) {
      throw new EOFException();
    }
    return (char) next;
  }

  private void accept(ServerSocketChannel channel) {
    while (channel.isOpen()) {
      try {
        SocketChannel client = channel.accept();
        clients.add(client);
        Thread.ofVirtual().start(() -> serve(client));
      } catch (IOException _) {
        // The port was closed, or a health check has reset its connection.
      }
    }
  }

  private void serve(SocketChannel client) {
    try (client) {
      client.write(StandardCharsets.US_ASCII.encode(host + "\n"));
      ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
      while (client.read(buffer.clear()) > 0) {
        client.write(buffer.flip());
      }
    } catch (IOException _) {
      // The client records a broken connection.
    } finally {
      clients.remove(client);
    }
  }
}
