package dev.starling.chaos.observe;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests at a steady rate, each on a new TCP connection, and retries none. Remembers the
 * newest 131,072.
 */
public final class RequestClient implements AutoCloseable {
  /** Asks a {@link TcpServer#naming} server for its name. */
  public static final Style NAME = new Style(20, 250, 250, 0);

  /**
   * Stays open between two echoes, so every move meets some open requests. It gives up before the
   * kernel's first retransmission, so a lost SYN is a failure.
   */
  public static final Style SLOW = new Style(40, 900, 3_000, 2);

  private static final int PAUSE_MILLIS = 100;
  private static final int NAME_BYTES = 64;
  private static final int CAPACITY = 1 << 17;
  private static final Duration END_LIMIT = Duration.ofSeconds(30);

  /**
   * Source ports are used in turn, below the kernel's own range. A node's conntrack keeps an
   * unanswered SYN for two minutes, so a port that the kernel reused would repeat an old failure.
   */
  private static final int FIRST_PORT = 12_000;

  private static final int PORTS = 20_000;
  private static final AtomicInteger PORTS_USED = new AtomicInteger();

  /**
   * The rate, the limits and the content of requests.
   *
   * @param intervalMillis between two requests to one IP
   * @param echoes how many bytes a request exchanges; with 0 it reads until the server closes
   */
  public record Style(int intervalMillis, int connectMillis, int replyMillis, int echoes) {}

  /** A request that began at {@code nanos}, and ended with an answer or a failure. */
  public record Request(
      long nanos, String ip, Optional<Probe.Answer> answer, @Nullable String failure) {}

  private record Begun(long nanos, Future<Request> result) {
    Probe probe() {
      return new Probe(nanos, result.isDone() ? result.resultNow().answer() : Optional.empty());
    }
  }

  private final int port;
  private final Style style;
  private final boolean reusesPorts;
  private final Deque<Begun> requests = new ArrayDeque<>();
  private final Ticker ticker;

  /** The ticker's thread starts these, so they inherit its namespace. */
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("request").daemon().factory());

  /** Starts requests of the style {@link #NAME} to {@link EchoServer#PORT}. */
  public RequestClient(Namespace namespace, String ip) {
    this(namespace, List.of(ip), EchoServer.PORT, NAME);
  }

  /** Starts requests to the {@code ips} in turn. */
  public RequestClient(Namespace namespace, List<String> ips, int port, Style style) {
    this(namespace, ips, port, style, /* reusesPorts= */ false);
  }

  /** Starts requests of the style {@link #NAME} whose source ports the kernel chooses. */
  public static RequestClient withKernelPorts(Namespace namespace, String ip, int perSecond) {
    var style = new Style(1_000 / perSecond, NAME.connectMillis, NAME.replyMillis, 0);
    return new RequestClient(
        namespace, List.of(ip), EchoServer.PORT, style, /* reusesPorts= */ true);
  }

  private RequestClient(
      Namespace namespace, List<String> ips, int port, Style style, boolean reusesPorts) {
    this.reusesPorts = reusesPorts;
    this.port = port;
    this.style = style;
    Duration step = Duration.ofMillis(style.intervalMillis()).dividedBy(ips.size());
    ticker =
        new Ticker(
            namespace, "requests", step, run -> begin(ips.get(Math.floorMod(run, ips.size()))));
  }

  /** The requests since {@code nanos}, oldest first. One that is under way has no answer. */
  public List<Probe> since(long nanos) {
    return begunSince(nanos).map(Begun::probe).toList();
  }

  /** The requests since {@code nanos}, up to the first that is under way. */
  public List<Request> endedSince(long nanos) {
    return begunSince(nanos)
        .map(Begun::result)
        .takeWhile(Future::isDone)
        .map(Future::resultNow)
        .toList();
  }

  /** Removes the requests that have begun, and returns them once they have ended. */
  public List<Request> take() {
    List<Future<Request>> taken;
    synchronized (this) {
      taken = requests.stream().map(Begun::result).toList();
      requests.clear();
    }
    if (taken.size() == CAPACITY) {
      throw new LabException("too many requests: the oldest are forgotten");
    }
    Patience.await(
        "the end of each request",
        END_LIMIT,
        () -> taken.stream().allMatch(Future::isDone),
        () -> "");
    return taken.stream().map(Future::resultNow).toList();
  }

  /** Begins no more requests. Those under way run to their end. */
  @Override
  public void close() {
    ticker.close();
    threads.shutdown();
  }

  private synchronized Stream<Begun> begunSince(long nanos) {
    var newest = requests.reversed().stream().takeWhile(each -> each.nanos() - nanos >= 0).toList();
    return newest.reversed().stream();
  }

  private synchronized void begin(String ip) {
    if (requests.size() == CAPACITY) {
      requests.removeFirst();
    }
    long nanos = System.nanoTime();
    requests.addLast(new Begun(nanos, threads.submit(() -> request(nanos, ip))));
  }

  private Request request(long nanos, String ip) {
    String step = "connecting";
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      if (!reusesPorts) {
        socket.setReuseAddress(true);
        socket.bind(
            new InetSocketAddress(FIRST_PORT + Math.floorMod(PORTS_USED.getAndIncrement(), PORTS)));
      }
      socket.connect(new InetSocketAddress(InetAddress.ofLiteral(ip), port), style.connectMillis());
      socket.setSoTimeout(style.replyMillis());
      step = "first reply";
      String node = style.echoes() == 0 ? readName(socket) : TcpServer.exchange(socket).getFirst();
      step = "second reply";
      for (int echo = 1; echo < style.echoes(); echo++) {
        Patience.pause(PAUSE_MILLIS);
        TcpServer.exchange(socket);
      }
      return new Request(nanos, ip, Optional.of(new Probe.Answer(node, System.nanoTime())), null);
    } catch (IOException e) {
      return new Request(nanos, ip, Optional.empty(), step + ": " + e.getMessage());
    }
  }

  private static String readName(Socket socket) throws IOException {
    byte[] name = socket.getInputStream().readNBytes(NAME_BYTES);
    if (name.length == 0) {
      throw new IOException("closed by the server");
    }
    return new String(name, StandardCharsets.UTF_8);
  }
}
