package dev.starling.chaos.kube.lab;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * The workload of the lab's Services, in a Pod: sends each datagram back with a name, and tells the
 * name to whoever connects. One class that needs no other: the Pod gets it as a file.
 */
public final class Echo {
  /** Sends every byte of a TCP connection back. */
  public static final int STREAM_PORT = 7778;

  /** Like {@link #STREAM_PORT}, after a line with the name, the Pod and the client's address. */
  public static final int GREETING_PORT = 7779;

  /** Answers each datagram and each connection with the name. */
  static final int PORT = 7777;

  private static final int DATAGRAM_BYTES = 128;
  private static final AtomicInteger STREAMS = new AtomicInteger();

  private Echo() {}

  /** Serves until the process ends; the only argument is the name. */
  public static void main(String[] arguments) throws IOException {
    byte[] name = arguments[0].getBytes(StandardCharsets.UTF_8);
    DatagramChannel datagrams = DatagramChannel.open().bind(new InetSocketAddress(PORT));
    serve(new ServerSocket(STREAM_PORT, 256), "");
    serve(new ServerSocket(GREETING_PORT, 256), arguments[0] + " " + System.getenv("HOSTNAME"));
    ServerSocket connections = new ServerSocket(PORT);
    Thread.ofPlatform().start(() -> tell(connections, name));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> finishStreams(connections)));
    ByteBuffer buffer = ByteBuffer.allocateDirect(DATAGRAM_BYTES);
    while (true) {
      try {
        buffer.clear().limit(DATAGRAM_BYTES - name.length);
        SocketAddress client = datagrams.receive(buffer);
        buffer.limit(DATAGRAM_BYTES);
        datagrams.send(buffer.put(name).flip(), client);
      } catch (IOException e) {
        // No way back to the client at the moment: its next datagram tells.
      }
    }
  }

  private static void serve(ServerSocket server, String greeting) {
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              while (!server.isClosed()) {
                try {
                  Socket client = server.accept();
                  Thread.ofVirtual().start(() -> echo(client, greeting));
                } catch (IOException e) {
                  // Closed, or this client has gone.
                }
              }
            });
  }

  /** Stops gracefully: the readiness probe fails, and open streams go on until SIGKILL. */
  private static void finishStreams(ServerSocket probed) {
    try {
      probed.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    while (STREAMS.get() > 0) {
      LockSupport.parkNanos(100_000_000L);
    }
  }

  private static void echo(Socket client, String greeting) {
    STREAMS.incrementAndGet();
    try (client) {
      if (!greeting.isEmpty()) {
        String line = greeting + " " + client.getInetAddress().getHostAddress() + "\n";
        client.getOutputStream().write(line.getBytes(StandardCharsets.UTF_8));
      }
      for (int next; (next = client.getInputStream().read()) >= 0; ) {
        client.getOutputStream().write(next);
      }
    } catch (IOException e) {
      // The client counts its broken connections.
    } finally {
      STREAMS.decrementAndGet();
    }
  }

  private static void tell(ServerSocket connections, byte[] name) {
    while (!connections.isClosed()) {
      try (Socket client = connections.accept();
          OutputStream out = client.getOutputStream()) {
        out.write(name);
      } catch (IOException e) {
        // This client has gone; the next one may stay.
      }
    }
  }
}
