package dev.starling.chaos.hosts;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.RequestClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Turns the client of a {@link GuideLab} into a provider's router. Each node gets a /32 address and
 * a cable of its own. The router's API answers before it has switched, refuses a repeated switch,
 * fails on demand and limits its rate.
 */
final class LabProvider implements AutoCloseable {
  static final String IP = "203.0.113.10";
  private static final long CALL_MILLIS = 700;
  private static final long GAP_NANOS = 1_500_000_000L;

  /** Each call as its node and its HTTP status, in the order of the answers. */
  final List<String> answers = new CopyOnWriteArrayList<>();

  volatile boolean failing;

  /** Calls of this node wait inside the API. */
  volatile String delayed = "";

  volatile boolean hasDelayedCall;

  private final List<Long> routedNanos = new CopyOnWriteArrayList<>();
  private final Namespace router;
  private final HttpServer api;
  private volatile String target = "";
  private long admittedNanos = System.nanoTime() - GAP_NANOS;

  LabProvider(GuideLab lab, List<String> nodes) {
    router = lab.network().client();
    router.ip("link del eth0\naddress add 192.0.2.1/32 dev lo\n");
    lab.on(GuideLab.CLIENT).run("echo 1 >/proc/sys/net/ipv4/ip_forward");
    for (String node : nodes) {
      Namespace host = lab.network().node(node);
      host.ip("link del eth0\n");
      router.ip(
          """
          link add %1$s type veth peer name eth0 netns %2$s
          address add 192.0.2.1/32 dev %1$s
          link set %1$s up
          route add %3$s dev %1$s
          """
              .formatted(node, host.name(), addressOf(node)));
      host.ip(
          """
          address add %s/32 dev eth0
          link set eth0 up
          route add default via 192.0.2.1 dev eth0 onlink
          """
              .formatted(addressOf(node)));
    }
    api = router.call(() -> HttpServer.create(new InetSocketAddress(8080), 0));
    api.setExecutor(task -> Thread.ofPlatform().daemon().start(task));
    api.createContext("/ips/" + IP, this::handle);
    api.start();
  }

  private static String addressOf(String node) {
    return "192.0.2.1" + Plan.number(node);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (exchange.getRequestMethod().equals("GET")) {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(target.getBytes(StandardCharsets.UTF_8));
        return;
      }
      String node =
          new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)
              .replace("server=", "");
      int status =
          node.equals(target) ? 409 : admit(exchange.getRequestHeaders().getFirst("Authorization"));
      exchange.sendResponseHeaders(status, -1);
      if (status == 200) {
        hasDelayedCall |= delayed.equals(node);
        Patience.pause(CALL_MILLIS);
        Patience.await(
            "the end of the delay", GuideLab.LIMIT, () -> !delayed.equals(node), () -> "");
        router.ip("route replace %s via %s dev %s\n".formatted(IP, addressOf(node), node));
        routedNanos.add(System.nanoTime());
        target = node;
      }
      answers.add(node + " " + status);
    }
  }

  /**
   * Whether the route changed under an open connection, which the next host then reset. A host that
   * lacks the address sends no reset.
   */
  boolean hasCutOff(RequestClient.Request request) {
    return String.valueOf(request.failure()).contains("reset")
        && routedNanos.stream()
            .map(it -> it - request.nanos())
            .anyMatch(it -> it > 0 && it < GAP_NANOS);
  }

  private synchronized int admit(@Nullable String token) {
    if (!"Bearer my-token".equals(token)) {
      return 401;
    }
    // A failure uses up the budget too, so that a slow machine also meets the limit.
    boolean failed = !answers.isEmpty() && answers.getLast().endsWith("503");
    if (failed || System.nanoTime() - admittedNanos < GAP_NANOS) {
      return 429;
    }
    admittedNanos = System.nanoTime();
    return failing ? 503 : 200;
  }

  @Override
  public void close() {
    delayed = "";
    api.stop(0);
  }
}
