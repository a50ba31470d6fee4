package dev.starling.chaos.nodes;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * Reads a speaker's status page from inside its namespace, again and again: a long page less often,
 * so that the reading does not become the speaker's work.
 */
public final class StatusPage implements AutoCloseable {
  private static final int PORT = 7473;
  private static final int LIMIT_MILLIS = 500;
  private static final int SIZE_LIMIT = 1 << 25;

  /** A page of this length doubles the period. */
  private static final int LONG_PAGE_BYTES = 1 << 16;

  private static final int PAUSE_LIMIT_MILLIS = 5_000;

  private final InetSocketAddress address;
  private final int periodMillis;
  private final Thread reader;
  private int pageBytes;
  private volatile String lastText = "";
  private volatile boolean open = true;
  private volatile long resumeNanos = System.nanoTime();
  private volatile Optional<NodeStatus> last = Optional.empty();

  /** Starts reading, with {@code periodMillis} between two looks at a short page. */
  public StatusPage(Namespace namespace, int periodMillis) {
    this(namespace, periodMillis, PORT);
  }

  /** The same for a speaker with another {@code http.port}. */
  public StatusPage(Namespace namespace, int periodMillis, int port) {
    this.address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    this.periodMillis = periodMillis;
    this.reader = namespace.start("status", this::readOn);
  }

  /** The newest status; empty while the speaker does not answer. */
  public Optional<NodeStatus> last() {
    return last;
  }

  /** Returns when the speaker last applied its settings file, or empty before its first answer. */
  public String settingsLoadedAt() {
    return NodeStatus.settingsLoadedAt(lastText);
  }

  /** Begins no read for {@code time}. */
  public void rest(Duration time) {
    resumeNanos = System.nanoTime() + time.toNanos();
  }

  /** Stops reading. */
  @Override
  public void close() {
    open = false;
    reader.interrupt();
  }

  private void readOn() {
    try {
      while (open) {
        if (System.nanoTime() - resumeNanos >= 0) {
          last = read();
        }
        long pause = (long) periodMillis * (LONG_PAGE_BYTES + pageBytes) / LONG_PAGE_BYTES;
        Patience.pause(Math.min(pause, PAUSE_LIMIT_MILLIS));
      }
    } catch (LabException e) {
      // Interrupted: it is to end.
      last = Optional.empty();
    }
  }

  private Optional<NodeStatus> read() {
    // Not HttpURLConnection: it keeps connections by address, and all nodes have the same one.
    try (Socket socket = new Socket()) {
      socket.setSoTimeout(LIMIT_MILLIS);
      socket.connect(address, LIMIT_MILLIS);
      socket
          .getOutputStream()
          .write("GET /status HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      byte[] bytes = socket.getInputStream().readNBytes(SIZE_LIMIT);
      pageBytes = bytes.length;
      String answer = new String(bytes, StandardCharsets.UTF_8);
      int body = answer.indexOf("\r\n\r\n");
      if (body < 0) {
        return Optional.empty();
      }
      lastText = answer.substring(body + 4);
      return NodeStatus.parse(lastText);
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
