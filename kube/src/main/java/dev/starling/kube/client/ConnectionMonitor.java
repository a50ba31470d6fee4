package dev.starling.kube.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.starling.kube.client.ApiClient.Purpose;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out that the connection to the API server has died in silence, and replaces it.
 * Thread-safe.
 *
 * <p>Suppose that the control-plane node behind n1's connection loses power. No reset arrives, and
 * a dead watch looks like a quiet cluster. n1 would keep planning from old Services and endpoints
 * for over a minute, while its peers on other connections move on. So the monitor pings the server
 * over the connection that the watches use, and makes a new client if nothing arrives in time. By
 * default that takes less than 15 s.
 *
 * <p>Watches move to the new client at once, because resuming one is cheap. Lists and writes stay
 * on the old one: the server may only be slow, and a large list that is always restarted would
 * never finish. They are aborted if the new connection answers before the old one does. {@code
 * ConnectionMonitorIT} shows each case.
 */
public final class ConnectionMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionMonitor.class);

  /** Priority and Fairness never queues {@code /livez}. Any response counts, even a refusal. */
  static final String PING_PATH = "/livez?exclude=etcd";

  private static final int PING_BYTES = 8 << 10;
  private static final int CHECKS_PER_INTERVAL = 10;

  /**
   * The monitor's times in milliseconds.
   *
   * @param interval between a response and the next ping
   * @param timeout the least silence after a ping that means a dead connection
   * @param timeoutMax up to which the timeout follows a slow server
   */
  public record Times(long interval, long timeout, long timeoutMax) {
    public static final Times DEFAULTS = new Times(5_000, 8_000, 60_000);

    long timeoutAfter(long roundTripMillis) {
      return Math.clamp(2 * roundTripMillis, timeout, timeoutMax);
    }
  }

  private record Retired(ApiClient client, long sinceNanos, String why) {}

  private final String pingUri;
  private final Times times;
  private final Callable<ApiClient> factory;
  private final Thread thread = Thread.ofVirtual().name("kube-ping").unstarted(this::run);

  /** Bounded, because each request of a retired client has a deadline. */
  private final List<Retired> retired = new ArrayList<>();

  private final AtomicBoolean probing = new AtomicBoolean();
  private volatile ApiClient current;
  private volatile long roundTripMillis;
  private boolean started;
  private volatile boolean closed;

  /** {@code factory} makes the successors of {@code first}. */
  ConnectionMonitor(String url, Times times, ApiClient first, Callable<ApiClient> factory) {
    pingUri = url + PING_PATH;
    this.times = times;
    this.factory = factory;
    current = first;
  }

  ApiClient current() {
    return current;
  }

  /** Registers a request with the current client, and returns that client. */
  synchronized ApiClient open(ChunkStream stream, Purpose purpose) throws IOException {
    if (closed) {
      throw new InterruptedIOException("closed");
    }
    if (!started) {
      started = true;
      thread.start();
    }
    current.register(stream, purpose);
    return current;
  }

  /** Sends a ping, and waits for its response. */
  void ping(Purpose purpose) throws IOException {
    long sentNanos = System.nanoTime();
    long limit = times.timeoutMax();
    try (ChunkStream stream = new ChunkStream(limit, limit)) {
      ApiClient client = open(stream, purpose);
      var request = client.http().newHttpRequestBuilder().uri(pingUri).timeout(limit, MILLISECONDS);
      client.send(request.build(), stream, limit);
      roundTripMillis = millisSince(sentNanos);
      // An HTTP/1.1 connection is reused only after the body has been read.
      var _ = stream.readNBytes(PING_BYTES);
    }
  }

  /** Sends a ping out of turn, unless one is under way. Does not block. */
  void probe() {
    if (probing.compareAndSet(false, true)) {
      Thread.ofVirtual().name("kube-ping").start(this::pingOnce);
    }
  }

  private void pingOnce() {
    try {
      ping(Purpose.PING);
    } catch (IOException e) {
      LOG.debug("no response; the regular ping judges the connection", e);
    } finally {
      probing.set(false);
    }
  }

  /** Sends new requests through {@code next}, and restarts all watches. */
  synchronized void replace(ApiClient next, String why) {
    if (closed) {
      next.close("closed");
      return;
    }
    ApiClient old = current;
    current = next;
    retired.add(new Retired(old, System.nanoTime(), why));
    old.abortWatches(why);
  }

  private void run() {
    try {
      while (!closed) {
        pause();
        if (current.isInUse() || closeRetired()) {
          check(current);
        }
      }
    } catch (InterruptedException _) {
      LOG.debug("closed");
    }
  }

  /** Waits for the next ping. While a retired client remains, it looks at that more often. */
  private void pause() throws InterruptedException {
    for (int i = 0; i < CHECKS_PER_INTERVAL; i++) {
      if (!closeRetired()) {
        MILLISECONDS.sleep(times.interval() * (CHECKS_PER_INTERVAL - i) / CHECKS_PER_INTERVAL);
        return;
      }
      MILLISECONDS.sleep(times.interval() / CHECKS_PER_INTERVAL);
    }
  }

  /** Pings once, and abandons the client if it stays silent for the timeout. */
  private void check(ApiClient client) throws InterruptedException {
    long sentNanos = System.nanoTime();
    FutureTask<Boolean> ping =
        new FutureTask<>(
            () -> {
              ping(Purpose.PING);
              return true;
            });
    Thread.ofVirtual().name("kube-ping").start(ping);
    while (true) {
      long timeout = times.timeoutAfter(roundTripMillis);
      // A ping may wait behind a large response, which shows as well that the server is alive.
      long left = timeout - Math.min(millisSince(sentNanos), millisSince(client.heardNanos()));
      if (left <= 0) {
        abandon(client, "no response to a ping for " + timeout + " ms");
        return;
      }
      try {
        ping.get(left, MILLISECONDS);
        return;
      } catch (ExecutionException e) {
        if (client.heardNanos() - sentNanos < 0) {
          abandon(client, "a ping failed: " + ApiConnection.reason(e));
        }
        return;
      } catch (TimeoutException _) {
        closeRetired();
      }
    }
  }

  private void abandon(ApiClient client, String why) {
    if (client.equals(current) && client.isInUse()) {
      try {
        replace(factory.call(), why);
      } catch (Exception e) {
        // A certificate file is being replaced. The watches still must not count as healthy.
        LOG.debug("no new client", e);
        client.abortWatches(why);
      }
    }
  }

  /** Closes the retired clients that are done or dead, and returns whether any remain. */
  private synchronized boolean closeRetired() {
    retired.removeIf(
        old -> {
          boolean dead = old.client.heardNanos() - old.sinceNanos < 0 && current.wasHeard();
          if (dead || old.client.isIdle()) {
            old.client.close(old.why);
            return true;
          }
          return false;
        });
    return !retired.isEmpty();
  }

  private static long millisSince(long nanos) {
    return NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  synchronized void close() {
    if (!closed) {
      closed = true;
      thread.interrupt();
      retired.forEach(old -> old.client.close("closed"));
      retired.clear();
      current.close("closed");
    }
  }
}
