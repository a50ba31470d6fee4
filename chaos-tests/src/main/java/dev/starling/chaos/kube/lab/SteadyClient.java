package dev.starling.chaos.kube.lab;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.SourcePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to an {@link Echo} at a steady rate, each on a new connection, and retries none. A
 * request exchanges two bytes with a pause between them, so every move meets some open requests.
 */
final class SteadyClient implements AutoCloseable {
  /** Between two requests to one IP. */
  static final int INTERVAL_MILLIS = 40;

  /** Shorter than the kernel's first retransmission, so that a lost SYN is a failure. */
  private static final int CONNECT_MILLIS = 900;

  private static final int REPLY_MILLIS = 3_000;
  private static final int PAUSE_MILLIS = 100;
  private static final int REQUESTS_MAX = 100_000;
  private static final Duration END_LIMIT = Duration.ofSeconds(30);

  /**
   * A finished request.
   *
   * @param nanos when it began
   * @param failure null if it succeeded
   */
  record Request(long nanos, String ip, @Nullable String failure) {}

  private final List<String> ips;
  private final List<Future<Request>> requests = new ArrayList<>();
  private volatile boolean open = true;

  SteadyClient(Namespace namespace, List<String> ips) {
    this.ips = List.copyOf(ips);
    namespace.start("requests", this::sendOn);
  }

  /** Returns the requests that have begun since the last call, once they have ended. */
  List<Request> take() {
    List<Future<Request>> taken;
    synchronized (requests) {
      taken = List.copyOf(requests);
      requests.clear();
    }
    Patience.await(
        "the end of each request",
        END_LIMIT,
        () -> taken.stream().allMatch(Future::isDone),
        () -> "");
    return taken.stream().map(Future::resultNow).toList();
  }

  @Override
  public void close() {
    open = false;
  }

  private void sendOn() {
    Posix.hurry();
    long due = System.nanoTime();
    for (int next = 0; open; next = (next + 1) % ips.size()) {
      begin(ips.get(next));
      due = Math.max(due + INTERVAL_MILLIS * 1_000_000L / ips.size(), System.nanoTime());
      while (open && System.nanoTime() - due < 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
    }
  }

  private void begin(String ip) {
    synchronized (requests) {
      if (requests.size() < REQUESTS_MAX) {
        Socket socket = socket();
        long nanos = System.nanoTime();
        var request = new FutureTask<>(() -> new Request(nanos, ip, failureOf(socket, ip)));
        requests.add(request);
        Thread.ofVirtual().start(request);
      }
    }
  }

  /** Opened on the thread that is in the namespace, so that it stays there. */
  private static Socket socket() {
    try {
      return SocketChannel.open().socket();
    } catch (IOException e) {
      throw new LabException("cannot make a socket", e);
    }
  }

  private static @Nullable String failureOf(Socket socket, String ip) {
    String step = "connecting";
    try (socket) {
      SourcePorts.bind(socket);
      socket.connect(
          new InetSocketAddress(InetAddress.ofLiteral(ip), Echo.STREAM_PORT), CONNECT_MILLIS);
      socket.setSoTimeout(REPLY_MILLIS);
      step = "first reply";
      exchange(socket);
      Patience.pause(PAUSE_MILLIS);
      step = "second reply";
      exchange(socket);
      return null;
    } catch (IOException e) {
      return step + ": " + e.getMessage();
    }
  }

  private static void exchange(Socket socket) throws IOException {
    socket.getOutputStream().write(1);
    if (socket.getInputStream().read() != 1) {
      throw new IOException("closed by the server");
    }
  }
}
