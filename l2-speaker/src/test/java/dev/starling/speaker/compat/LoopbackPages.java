package dev.starling.speaker.compat;

import dev.starling.speaker.serve.http.Health;
import dev.starling.speaker.serve.http.HostGuard;
import dev.starling.speaker.serve.http.HttpEndpoint;
import dev.starling.speaker.serve.http.HttpRoute;
import dev.starling.speaker.serve.http.NodePages;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** The speaker's HTTP endpoint on a free loopback port, serving {@link Examples}. */
final class LoopbackPages implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 20_000;

  private final HttpEndpoint endpoint;

  record Page(int code, String type, String body) {}

  LoopbackPages(boolean healthy) {
    this(healthy, Map.of());
  }

  LoopbackPages(boolean healthy, Map<String, HttpRoute> routes) {
    Health health = Health.of(healthy ? List.of() : List.of("a reason"));
    endpoint =
        HttpEndpoint.start(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            new NodePages(
                () -> health,
                () -> health,
                () -> NodePages.body(Examples.report()),
                () -> "up 1\n"),
            routes,
            () -> HostGuard.DEFAULT);
  }

  String address() {
    return "127.0.0.1:" + endpoint.address().getPort();
  }

  static Page request(String method, String address, String path) throws IOException {
    var connection =
        (HttpURLConnection)
            URI.create("http://" + address + path).toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestMethod(method);
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    int code = connection.getResponseCode();
    try (InputStream in = code < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      String body = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return new Page(code, connection.getContentType(), body);
    } finally {
      connection.disconnect();
    }
  }

  @Override
  public void close() {
    endpoint.close();
  }
}
