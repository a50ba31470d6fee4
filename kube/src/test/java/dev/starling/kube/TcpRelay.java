package dev.starling.kube;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Forwards TCP on loopback, and can discard a connection's data without closing it. */
public final class TcpRelay implements AutoCloseable {
  /** A loopback address that is not in the API server's certificate. */
  public static final String OTHER_ADDRESS = "127.0.0.2";

  private final ServerSocket listener;
  private final int target;
  private final List<Connection> connections = new CopyOnWriteArrayList<>();
  private volatile boolean discardNew;

  private static final class Connection {
    private final Socket client;
    private final Socket server;
    private volatile boolean discarding;
    private volatile boolean closedByClient;
    private volatile String firstBytes = "";

    Connection(Socket client, Socket server) {
      this.client = client;
      this.server = server;
    }
  }

  public TcpRelay(String address, int target) throws IOException {
    this.target = target;
    listener = new ServerSocket(0, 50, InetAddress.ofLiteral(address));
    Thread.ofVirtual().start(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** As if the server behind a load balancer had lost power: a new connection works. */
  public void blackHoleExisting() {
    connections.forEach(each -> each.discarding = true);
  }

  public void blackHoleAll() {
    discardNew = true;
    blackHoleExisting();
  }

  public void forwardNew() {
    discardNew = false;
  }

  /** How many connections the client has not closed. */
  public long open() {
    return connections.stream().filter(each -> !each.closedByClient).count();
  }

  public int accepted() {
    return connections.size();
  }

  /** The start of the last connection, which holds its ClientHello. */
  public String lastHello() {
    return connections.getLast().firstBytes;
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        var connection =
            new Connection(client, new Socket(InetAddress.getLoopbackAddress(), target));
        connection.discarding = discardNew;
        connections.add(connection);
        Thread.ofVirtual().start(() -> copy(connection, true));
        Thread.ofVirtual().start(() -> copy(connection, false));
      }
    } catch (IOException _) {
      // The relay is closed.
    }
  }

  private static void copy(Connection connection, boolean fromClient) {
    Socket from = fromClient ? connection.client : connection.server;
    Socket to = fromClient ? connection.server : connection.client;
    byte[] buffer = new byte[16 << 10];
    try {
      to.setTcpNoDelay(true);
      for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
        if (fromClient && connection.firstBytes.isEmpty()) {
          connection.firstBytes = new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
        }
        if (!connection.discarding) {
          to.getOutputStream().write(buffer, 0, count);
        }
      }
      if (!connection.discarding) {
        to.shutdownOutput();
      }
    } catch (IOException _) {
      // One side has reset the connection.
    }
    if (fromClient) {
      connection.closedByClient = true;
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Connection each : connections) {
      each.client.close();
      each.server.close();
    }
  }
}
