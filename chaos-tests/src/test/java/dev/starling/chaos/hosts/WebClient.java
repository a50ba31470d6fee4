package dev.starling.chaos.hosts;

import dev.starling.chaos.netns.Namespace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Requests a page from the HAProxy guide's IP 25 times a second, and retries none. */
final class WebClient implements AutoCloseable {
  private static final Pattern SERVED =
      Pattern.compile("(?s)HTTP/1.. 200 .*x-proxy: (\\w+).*the end");
  private static final int LIMIT_MILLIS = 8_000;

  private final Queue<CompletableFuture<String>> requests = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  WebClient(Namespace namespace) {
    // A thread inherits the namespace of the one that starts it.
    Executor threads = task -> Thread.ofPlatform().daemon().start(task);
    var _ =
        namespace.call(
            () ->
                timer.scheduleAtFixedRate(
                    () -> requests.add(CompletableFuture.supplyAsync(WebClient::get, threads)),
                    0,
                    40,
                    TimeUnit.MILLISECONDS));
  }

  /** Returns the name of the proxy that has served a request, or else what has happened. */
  static String get() {
    return get("192.0.2.100");
  }

  static String get(String ip) {
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(InetAddress.ofLiteral(ip), 80), LIMIT_MILLIS);
      socket.setSoTimeout(LIMIT_MILLIS);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      String reply = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      Matcher served = SERVED.matcher(reply);
      return served.matches() ? served.group(1) : Instant.now() + " " + reply;
    } catch (IOException e) {
      return Instant.now() + " " + e;
    }
  }

  /** Returns the different outcomes of the requests since the last call. */
  Set<String> take() {
    Set<String> outcomes = new LinkedHashSet<>();
    for (int left = requests.size(); left > 0; left--) {
      outcomes.add(requests.remove().join());
    }
    return outcomes;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
