package dev.starling.chaos.history.stage;

import dev.starling.chaos.history.judge.Break;
import dev.starling.chaos.history.judge.Sample;
import dev.starling.chaos.history.script.Service;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.observe.TcpEchoServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/** Short requests to every service IP, and long connections to the web service. */
final class Clients implements AutoCloseable {
  private static final Duration REQUEST_PAUSE = Duration.ofMillis(100);
  private static final int REQUEST_LIMIT_MILLIS = 400;
  private static final Duration CONNECTION_PAUSE = Duration.ofSeconds(4);
  private static final Duration BYTE_PAUSE = Duration.ofMillis(200);
  private static final int SILENCE_LIMIT_MILLIS = 15_000;

  private record Request(long nanos, Set<String> hosts) {}

  private record Broken(String host, long openedNanos, long nanos) {}

  private final Namespace namespace;
  private final Map<String, Queue<Request>> requests = new ConcurrentHashMap<>();
  private final Queue<Broken> broken = new ConcurrentLinkedQueue<>();
  private volatile boolean open = true;

  /** Starts the requests. */
  Clients(Namespace namespace) {
    this.namespace = namespace;
    for (String ip : Service.allIps()) {
      Queue<Request> log = new ConcurrentLinkedQueue<>();
      requests.put(ip, log);
      repeat(REQUEST_PAUSE, () -> log.add(request(ip)));
    }
  }

  /** From now on opens {@code count} long connections to each web IP every few seconds. */
  void keepConnecting(int count) {
    repeat(
        CONNECTION_PAUSE,
        () -> {
          for (int i = 0; i < count; i++) {
            Service.WEB.ips().forEach(ip -> namespace.start("connection", () -> converse(ip)));
          }
        });
  }

  /** The requests since the moment 0, for each IP. */
  Map<String, List<Sample>> requests(Stopwatch clock) {
    Map<String, List<Sample>> samples = new TreeMap<>();
    requests.forEach(
        (ip, log) ->
            samples.put(
                ip,
                log.stream()
                    .map(each -> new Sample(clock.at(each.nanos()), each.hosts()))
                    .filter(each -> each.at() >= 0)
                    .toList()));
    return samples;
  }

  List<Break> breaks(Stopwatch clock) {
    return broken.stream()
        .map(each -> new Break(each.host(), clock.at(each.openedNanos()), clock.at(each.nanos())))
        .sorted(Comparator.comparingDouble(Break::at))
        .toList();
  }

  @Override
  public void close() {
    open = false;
  }

  private void repeat(Duration pause, Runnable job) {
    namespace.start(
        "client",
        () -> {
          while (open) {
            job.run();
            LockSupport.parkNanos(pause.toNanos());
          }
        });
  }

  private static Request request(String ip) {
    long nanos = System.nanoTime();
    try (Socket socket = new Socket()) {
      return new Request(nanos, Set.of(connect(socket, ip)));
    } catch (IOException _) {
      return new Request(nanos, Set.of());
    }
  }

  private void converse(String ip) {
    long openedNanos = System.nanoTime();
    String host = null;
    try (Socket socket = new Socket()) {
      host = connect(socket, ip);
      socket.setSoTimeout(SILENCE_LIMIT_MILLIS);
      while (open) {
        TcpEchoServer.exchange(socket);
        LockSupport.parkNanos(BYTE_PAUSE.toNanos());
      }
    } catch (IOException _) {
      if (host != null) {
        broken.add(new Broken(host, openedNanos, System.nanoTime()));
      }
    }
  }

  /** Connects, and returns the name of the host that answers. */
  private static String connect(Socket socket, String ip) throws IOException {
    socket.connect(
        new InetSocketAddress(InetAddress.ofLiteral(ip), Service.of(ip).port()),
        REQUEST_LIMIT_MILLIS);
    socket.setSoTimeout(REQUEST_LIMIT_MILLIS);
    return TcpEchoServer.readName(socket);
  }
}
