package dev.starling.frr.vty;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** A vty socket that answers each command with the bytes that a test gives. */
public final class FakeDaemon implements AutoCloseable {
  public static final String ACCEPTED = "\0\0\0\0";
  public static final String REFUSED = "\0\0\0\r";

  public final List<String> commands = new CopyOnWriteArrayList<>();
  private final List<SocketChannel> connections = new CopyOnWriteArrayList<>();
  private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
  private final Path socket;
  private final UnaryOperator<String> replies;

  public FakeDaemon(Path socket, UnaryOperator<String> replies) throws IOException {
    this.socket = socket;
    this.replies = replies;
    server.bind(UnixDomainSocketAddress.of(socket));
    Thread.ofPlatform().daemon().start(this::accept);
  }

  private void accept() {
    try {
      while (true) {
        SocketChannel connection = server.accept();
        connections.add(connection);
        Thread.ofPlatform().daemon().start(() -> serve(connection));
      }
    } catch (IOException e) {
      // The test has closed the daemon.
    }
  }

  private void serve(SocketChannel connection) {
    try (InputStream input = new BufferedInputStream(Channels.newInputStream(connection))) {
      StringBuilder command = new StringBuilder();
      for (int next = input.read(); next >= 0; next = input.read()) {
        if (next == 0) {
          commands.add(command.toString());
          connection.write(ByteBuffer.wrap(replies.apply(command.toString()).getBytes(ISO_8859_1)));
          command.setLength(0);
        } else {
          command.append((char) next);
        }
      }
    } catch (IOException e) {
      // Either side has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(socket);
    server.close();
    for (SocketChannel connection : connections) {
      connection.close();
    }
  }
}
