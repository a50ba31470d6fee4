package dev.starling.chaos.kube.lab;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Open TCP connections to an {@link Echo}. Each exchanges a byte four times a second. */
public final class EchoStreams implements AutoCloseable {
  private static final long INTERVAL_NANOS = 250_000_000L;
  private static final int LIMIT_MILLIS = 5_000;

  private final List<Thread> threads = new ArrayList<>();
  private final AtomicInteger broken = new AtomicInteger();
  private volatile boolean open = true;

  /** Opens {@code count} connections to each of {@code ips}. */
  public EchoStreams(Namespace client, List<String> ips, int count) {
    for (String ip : ips) {
      var address = new InetSocketAddress(InetAddress.ofLiteral(ip), Echo.STREAM_PORT);
      for (int i = 0; i < count; i++) {
        Socket socket = client.call(SocketChannel::open).socket();
        try {
          socket.connect(address, LIMIT_MILLIS);
        } catch (IOException e) {
          close();
          throw new LabException("cannot open a connection to " + ip, e);
        }
        long offset = INTERVAL_NANOS * i / count;
        threads.add(Thread.ofVirtual().start(() -> exchange(socket, offset)));
      }
    }
  }

  /** Returns how many connections were opened. */
  public int size() {
    return threads.size();
  }

  /** Ends each connection after a last byte, and counts those that were reset or fell silent. */
  public int finish() {
    close();
    Patience.await(
        "the last byte of each connection",
        Duration.ofMillis(3L * LIMIT_MILLIS),
        () -> threads.stream().noneMatch(Thread::isAlive),
        () -> "");
    return broken.get();
  }

  @Override
  public void close() {
    open = false;
  }

  private void exchange(Socket socket, long offsetNanos) {
    try (socket) {
      socket.setSoTimeout(LIMIT_MILLIS);
      LockSupport.parkNanos(offsetNanos);
      boolean last;
      do {
        LockSupport.parkNanos(INTERVAL_NANOS);
        last = !open;
        socket.getOutputStream().write(1);
        if (socket.getInputStream().read() != 1) {
          throw new IOException("the server has closed the connection");
        }
      } while (!last);
    } catch (IOException _) {
      broken.incrementAndGet();
    }
  }
}
