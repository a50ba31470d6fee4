package dev.starling.status.control;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;

/** Exchanges lines over a Unix socket, which has no timeout of its own. */
public final class Lines {
  private Lines() {}

  /** Reads until a line feed has come, the stream ends, or {@code maxBytes} are read. */
  public static byte[] read(SocketChannel channel, int maxBytes, Duration limit)
      throws IOException {
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    ByteBuffer line = ByteBuffer.allocate(maxBytes);
    channel.configureBlocking(false);
    try (Selector selector = Selector.open()) {
      channel.register(selector, SelectionKey.OP_READ);
      while (channel.read(line) >= 0 && line.hasRemaining() && !isComplete(line)) {
        await(selector, deadlineNanos, limit);
      }
    }
    return Arrays.copyOf(line.array(), line.position());
  }

  /** Writes all of {@code line} within {@code limit}. */
  public static void write(SocketChannel channel, byte[] line, Duration limit) throws IOException {
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    ByteBuffer rest = ByteBuffer.wrap(line);
    channel.configureBlocking(false);
    try (Selector selector = Selector.open()) {
      channel.register(selector, SelectionKey.OP_WRITE);
      while (channel.write(rest) >= 0 && rest.hasRemaining()) {
        await(selector, deadlineNanos, limit);
      }
    }
  }

  private static void await(Selector selector, long deadlineNanos, Duration limit)
      throws IOException {
    long millis = Duration.ofNanos(deadlineNanos - System.nanoTime()).toMillis();
    if (millis <= 0) {
      throw new SocketTimeoutException("no answer within " + limit.toSeconds() + " s");
    }
    selector.select(_ -> {}, millis);
  }

  private static boolean isComplete(ByteBuffer line) {
    return line.position() > 0 && line.get(line.position() - 1) == '\n';
  }
}
