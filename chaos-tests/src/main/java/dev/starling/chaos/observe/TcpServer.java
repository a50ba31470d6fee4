package dev.starling.chaos.observe;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** A TCP port on all addresses of a node, which tells each client the node's name. */
public final class TcpServer implements AutoCloseable {
  private static final int BACKLOG = 512;
  private static final int CLIENTS_MAX = 4_096;
  private static final int GREETING_BYTES_MAX = 256;

  private final Namespace namespace;
  private final String node;
  private final int port;
  private final boolean echoes;
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
  private final Executor threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("tcp-server").daemon().factory());
  private ServerSocket listener;

  private TcpServer(Namespace namespace, String node, int port, boolean echoes) {
    this.namespace = namespace;
    this.node = node;
    this.port = port;
    this.echoes = echoes;
    this.listener = listen();
  }

  /** Starts a server on {@link EchoServer#PORT} that sends the name and closes the connection. */
  public static TcpServer naming(Namespace namespace, String node) {
    return naming(namespace, node, EchoServer.PORT);
  }

  /** The same on another port. */
  public static TcpServer naming(Namespace namespace, String node, int port) {
    return new TcpServer(namespace, node, port, /* echoes= */ false);
  }

  /** Starts a server that sends the name, a space and the client's address, and then echoes. */
  public static TcpServer echoing(Namespace namespace, String node, int port) {
    return new TcpServer(namespace, node, port, /* echoes= */ true);
  }

  /** For a client: sends a byte, and returns the words that arrive before its echo. */
  public static List<String> exchange(Socket socket) throws IOException {
    socket.getOutputStream().write(0);
    byte[] bytes = new byte[GREETING_BYTES_MAX];
    int length = 0;
    while (length == 0 || bytes[length - 1] != 0) {
      int read = socket.getInputStream().read(bytes, length, bytes.length - length);
      if (read <= 0) {
        throw new IOException(read < 0 ? "closed by the server" : "no echo");
      }
      length += read;
    }
    return List.of(new String(bytes, 0, length - 1, StandardCharsets.UTF_8).split(" ", -1));
  }

  /** Opens the port again if it is closed. */
  public synchronized void restart() {
    if (listener.isClosed()) {
      listener = listen();
    }
  }

  /** Closes the port, while its connections go on. */
  public synchronized void stopListening() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new LabException("cannot close a port of " + node, e);
    }
  }

  /** Closes the port and resets its connections, as the end of a process does. Idempotent. */
  @Override
  public synchronized void close() {
    stopListening();
    for (Socket client : clients) {
      try (client) {
        client.setSoLinger(true, 0);
      } catch (IOException _) {
        // The client has closed it meanwhile.
      }
    }
  }

  private ServerSocket listen() {
    ServerSocket opened = namespace.call(() -> new ServerSocket(port, BACKLOG));
    threads.execute(() -> accept(opened));
    return opened;
  }

  private void accept(ServerSocket opened) {
    while (!opened.isClosed()) {
      try {
        Socket client = opened.accept();
        if (echoes && clients.size() < CLIENTS_MAX) {
          clients.add(client);
          threads.execute(() -> echo(client));
        } else {
          try (client) {
            client.getOutputStream().write(node.getBytes(StandardCharsets.UTF_8));
          }
        }
      } catch (IOException _) {
        // The port was closed, or a health check has reset its connection.
      }
    }
  }

  private void echo(Socket client) {
    try (client) {
      client.setTcpNoDelay(true);
      String greeting = node + " " + client.getInetAddress().getHostAddress();
      client.getOutputStream().write(greeting.getBytes(StandardCharsets.UTF_8));
      client.getInputStream().transferTo(client.getOutputStream());
    } catch (IOException _) {
      // The client records a broken connection.
    } finally {
      clients.remove(client);
    }
  }
}
