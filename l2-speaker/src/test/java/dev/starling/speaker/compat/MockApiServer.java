package dev.starling.speaker.compat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/**
 * A Kubernetes API server on a free loopback port. Lists are the resources in {@code api/}, watches
 * stay silent, and writes fail.
 */
final class MockApiServer implements AutoCloseable {
  private final HttpServer server;

  MockApiServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", MockApiServer::answer);
    server.start();
  }

  String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private static void answer(HttpExchange exchange) throws IOException {
    exchange.getRequestBody().readAllBytes();
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    String path = exchange.getRequestURI().getPath();
    String resource = "api" + path.substring(path.lastIndexOf('/')) + ".json";
    if (!exchange.getRequestMethod().equals("GET")) {
      send(exchange, 503, "{\"kind\":\"Status\",\"code\":503}");
    } else if (MockApiServer.class.getResource(resource) == null) {
      send(exchange, 404, "{\"kind\":\"Status\",\"code\":404}");
    } else if (String.valueOf(exchange.getRequestURI().getQuery()).contains("watch=true")) {
      // The exchange stays open until the server stops.
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().flush();
    } else {
      send(exchange, 200, Baseline.text(resource));
    }
  }

  private static void send(HttpExchange exchange, int code, String body) throws IOException {
    try (exchange) {
      byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(code, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
