package dev.starling.chaos.bench;

import dev.starling.chaos.netns.Namespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/** One TCP connection whose two ends share a thread, so that its rate shows the path's CPU cost. */
final class Upload implements AutoCloseable {
  private static final int CONNECT_MILLIS = 5_000;

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 18);
  private final SocketChannel sender;
  private final SocketChannel receiver;

  Upload(Namespace client, Namespace server, String ip) throws IOException {
    try (ServerSocketChannel listener =
        server.call(() -> ServerSocketChannel.open().bind(new InetSocketAddress(ip, 0)))) {
      sender = client.call(SocketChannel::open);
      sender.socket().connect(listener.getLocalAddress(), CONNECT_MILLIS);
      listener.socket().setSoTimeout(CONNECT_MILLIS);
      receiver = listener.socket().accept().getChannel();
    }
    sender.configureBlocking(false);
    receiver.configureBlocking(false);
  }

  /** Sends for {@code time}, and returns the received Gbit/s. */
  double rate(Duration time) throws IOException {
    long start = System.nanoTime();
    long bytes = 0;
    while (System.nanoTime() - start < time.toNanos()) {
      sender.write(buffer.clear());
      for (int read; (read = receiver.read(buffer.clear())) > 0; ) {
        bytes += read;
      }
    }
    return 8.0 * bytes / (System.nanoTime() - start);
  }

  @Override
  public void close() throws IOException {
    try (receiver) {
      sender.close();
    }
  }
}
