package dev.starling.speaker.apps.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.starling.settings.host.WebhookFile;
import dev.starling.speaker.apps.exec.Exit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls a server on loopback, which also plays the proxy. The path says how it replies. */
@Tag("timed")
class WebhookClientTest {
  private static final WebhookMessage MESSAGE = WebhookFormatTest.message("web");
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** The targets of the requests that have brought the message to a path that accepts it. */
  private final List<String> arrived = new CopyOnWriteArrayList<>();

  private HttpServer server;
  private String address;

  @BeforeEach
  void listen() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    address = "127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      String path = exchange.getRequestURI().getPath();
      var headers = exchange.getResponseHeaders();
      if (path.matches("/[345]..")) {
        String query = exchange.getRequestURI().getQuery();
        headers.add("Location", query == null ? "/ok" : query);
        headers.add("Retry-After", "120");
        exchange.sendResponseHeaders(Integer.parseInt(path.substring(1)), -1);
      } else if (path.equals("/login")
          && !"Basic bWU6cEBzcw=="
              .equals(exchange.getRequestHeaders().getFirst("Proxy-Authorization"))) {
        headers.add("Proxy-Authenticate", "Basic realm=\"proxy\"");
        exchange.sendResponseHeaders(407, -1);
      } else {
        arrived.add(body.contains(MESSAGE.text()) ? exchange.getRequestURI().toString() : "empty");
        exchange.sendResponseHeaders(200, 0);
        while (path.equals("/endless")) {
          exchange.getResponseBody().write(new byte[4_096]);
        }
      }
    }
  }

  private static WebhookClient.Reply post(String url, Map<String, String> environment)
      throws InterruptedException {
    return new WebhookClient(new ProxyVariables(environment), LIMIT, null)
        .post(URI.create(url), MESSAGE);
  }

  private WebhookClient.Reply post(String path) throws InterruptedException {
    return post("http://" + address + path, Map.of());
  }

  @ParameterizedTest
  @CsvSource({"307, true", "308, true", "301, false", "302, false", "303, false"})
  void onlyARedirectThatKeepsTheMessageIsFollowed(int status, boolean follows)
      throws InterruptedException {
    assertThat(post("/" + status).exit().error())
        .hasToString(follows ? "" : "HTTP status " + status);
    assertThat(arrived).isEqualTo(follows ? List.of("/ok") : List.of());
  }

  @Test
  void aLoginGoesToNoOtherServer() throws InterruptedException {
    String other = "http://" + address.replace("127.0.0.1", "localhost") + "/ok";
    assertThat(post("http://me:pw@" + address + "/308?" + other, Map.of()).exit().error())
        .hasToString("HTTP status 308");
    assertThat(arrived).isEmpty();
  }

  @Test
  void theProxyGetsTheCallAndItsLogin() throws InterruptedException {
    var environment = Map.of("http_proxy", "http://me:p%40ss@" + address);
    assertThat(post("http://chat.invalid/login", environment).exit().isFailure()).isFalse();
    assertThat(arrived).containsExactly("http://chat.invalid/login");

    assertThat(post("http://chat.invalid/login", Map.of("http_proxy", address)).exit().error())
        .hasToString("HTTP status 407, through the proxy");
  }

  @Test
  void aRefusalTellsHowLongToWait() throws InterruptedException {
    assertThat(post("/429").retryAfter()).isEqualTo(Duration.ofMinutes(2));
  }

  @ParameterizedTest
  @CsvSource({
    "0.25, 250",
    "'Thu, 01 Jan 1970 00:01:30 GMT', 30000",
    "'Thu, 01 Jan 1970 00:00:30 GMT', 0",
    "-1, 0",
    "soon, 0"
  })
  void retryAfterHasSecondsOrADate(String value, long millis) {
    assertThat(WebhookClient.retryAfter(value, Instant.ofEpochSecond(60))).hasMillis(millis);
  }

  @Test
  void aTemplateOfNtfyArrivesEncoded(@TempDir Path folder)
      throws IOException, InterruptedException {
    String url = "http://" + address + "/ok?tpl=yes&m={{.text}}&sp=%2Frun";
    Path file = Files.writeString(folder.resolve("webhook"), url);
    post(WebhookFile.read(file.toString()).toString(), Map.of());
    assertThat(arrived).containsExactly("/ok?tpl=yes&m=%7B%7B.text%7D%7D&sp=%2Frun");
  }

  @Test
  void anEndlessReplyIsASuccess() throws InterruptedException {
    assertThat(post("/endless").exit().isFailure()).isFalse();
  }

  @Test
  void aSilentServerCostsOnlyTheTimeoutAndItsConnectionIsClosed()
      throws IOException, InterruptedException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      URI url = URI.create("http://127.0.0.1:" + silent.getLocalPort());
      post("/ok"); // Loads the classes, which may take longer than the timeout below.
      var client = new WebhookClient(new ProxyVariables(Map.of()), Duration.ofSeconds(1), null);
      assertThat(client.post(url, MESSAGE).exit().kind()).isEqualTo(Exit.Kind.TIMEOUT);
      await()
          .until(
              () ->
                  Thread.getAllStackTraces().keySet().stream()
                      .noneMatch(it -> it.getName().equals("webhook-call")));
    }
  }
}
