package dev.starling.chaos.page;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Makes the requests of open status pages, without the processor time of a browser. */
public final class OpenPages implements AutoCloseable {
  private static final List<String> PATHS = List.of("/api/cluster", "/api/ips?limit=50");
  private static final int PERIOD_MILLIS = 500;
  private static final int LIMIT_MILLIS = 2_000;
  private static final int CAUSES_MAX = 20;
  private static final String OK = "HTTP/1.1 200";

  /** An error is a request that got no answer in 2 s, or another status than 200. */
  public record Counts(long answers, long errors, long slowestMillis) {}

  private final List<Thread> pages = new ArrayList<>();
  private final AtomicLong answers = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private final List<String> causes = new CopyOnWriteArrayList<>();
  private final AtomicLong slowestMillis = new AtomicLong();

  /** Opens {@code count} pages on the speakers of {@code nodes} in turn. */
  public OpenPages(List<Namespace> nodes, int count) {
    for (int i = 0; i < count; i++) {
      long delay = (long) i * PERIOD_MILLIS / count;
      pages.add(nodes.get(i % nodes.size()).start("page", () -> poll(delay)));
    }
  }

  /** Returns the counts so far. */
  public Counts counts() {
    return new Counts(answers.get(), errors.get(), slowestMillis.get());
  }

  /** Describes the first errors. */
  public List<String> causes() {
    return List.copyOf(causes);
  }

  @Override
  public void close() {
    pages.forEach(Thread::interrupt);
  }

  private void poll(long delayMillis) {
    try {
      Patience.pause(delayMillis);
      while (!Thread.currentThread().isInterrupted()) {
        long began = System.nanoTime();
        PATHS.forEach(this::count);
        Patience.pause(Math.max(0, PERIOD_MILLIS - millisSince(began)));
      }
    } catch (LabException _) {
      // Interrupted: the page is closed.
    }
  }

  private void count(String path) {
    long began = System.nanoTime();
    String outcome = get(path);
    if (outcome.equals(OK)) {
      answers.incrementAndGet();
    } else if (errors.incrementAndGet() <= CAUSES_MAX) {
      causes.add(
          "%s %s after %s ms: %s".formatted(Instant.now(), path, millisSince(began), outcome));
    }
    slowestMillis.accumulateAndGet(millisSince(began), Math::max);
  }

  private static String get(String path) {
    // Not an HTTP client: it would pool the connections of all nodes under their one address.
    try (Socket socket = new Socket()) {
      socket.setSoTimeout(LIMIT_MILLIS);
      socket.connect(PageForwarder.SPEAKER, LIMIT_MILLIS);
      String request = "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      InputStream answer = socket.getInputStream();
      String status = new String(answer.readNBytes(OK.length()), StandardCharsets.US_ASCII);
      answer.transferTo(OutputStream.nullOutputStream());
      return status;
    } catch (IOException e) {
      return e.toString();
    }
  }

  private static long millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000;
  }
}
