package dev.starling.speaker.serve.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import dev.starling.speaker.Samples;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the server hands out the status page. StatusPageChaosIT runs the page in a browser. */
class StatusPageIT {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
  private static final String HTML = "Accept: text/html,*/*;q=0.8";

  private final CompletableFuture<HttpReply> peers = new CompletableFuture<>();
  private final HttpEndpoint endpoint =
      HttpEndpoint.start(
          ANY_PORT,
          new NodePages(
              Health::good,
              Health::good,
              () -> StatusJsonTest.body(Samples.status()),
              () -> "up 1\n"),
          Map.of("/api/slow", _ -> peers.join()),
          () -> HostGuard.DEFAULT);

  @AfterEach
  void stop() {
    peers.cancel(false);
    endpoint.close();
  }

  @Test
  void onlyABrowserGetsThePage() throws IOException {
    assertThat(get("/", HTML))
        .contains("text/html", "<title>Starling</title>", "default-src 'none'", "nosniff");
    assertThat(get("/", "Accept: */*")).contains("\r\n\r\nstarling\n/healthz");
    assertThat(get("/", HTML, "User-Agent: Java/11")).contains("\r\n\r\nstarling\n/healthz");
  }

  @ParameterizedTest
  @CsvSource({"main.js, text/javascript", "theme.css, text/css", "icon.svg, image/svg+xml"})
  void eachFileHasItsType(String file, String type) throws IOException {
    assertThat(get("/page/" + file)).startsWith("HTTP/1.1 200").contains(type);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "none.js", "../PageFiles.class", "%2e%2e/page/main.js"})
  void noOtherResourceIsServed(String file) throws IOException {
    assertThat(get("/page/" + file)).startsWith("HTTP/1.1 404");
  }

  @Test
  void aSpeakerWithoutAKeyServesThePageAndTheCause() throws IOException {
    Problem cause = new Problem("noKey", "", "The Secret is empty.", "Fill it.");
    try (HttpEndpoint waiting =
        HttpEndpoint.startWaiting(ANY_PORT, () -> cause, HostGuard.DEFAULT)) {
      assertThat(read(send(waiting, "/", HTML))).contains("<title>Starling</title>");
      // The page looks for these words.
      assertThat(read(send(waiting, "/api/cluster")))
          .containsIgnoringCase("\r\nStarling-Waiting: noKey\r\n")
          .endsWith("\r\nwaiting for a key: The Secret is empty. Remedy: Fill it.\n");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/, 403",
    "/status, 403",
    "/metrics, 403",
    "/api/slow, 403",
    "/healthz, 200",
    "/readyz, 200"
  })
  void aBrowserIsRefusedUnderAForeignName(String path, int code) throws IOException {
    assertThat(get(path, "Host: other.example", "Accept-Language: en"))
        .startsWith("HTTP/1.1 " + code)
        .contains(code == 403 ? "http.hosts" : "ok");
  }

  @Test
  void routesThatWaitDoNotDelayProbesAndTheirQueueIsBounded() throws IOException {
    List<Socket> clients = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      clients.add(send(endpoint, "/api/slow"));
      assertThat(get("/healthz")).endsWith("ok\n");
    }
    assertThat(get("/metrics")).endsWith("up 1\n");
    assertThat(get("/api/slow")).startsWith("HTTP/1.1 503").contains("try again");

    peers.complete(HttpReply.json(Json.bytes(Map.of())));
    List<String> answers = new ArrayList<>();
    for (Socket client : clients) {
      answers.add(read(client));
    }
    assertThat(answers)
        .filteredOn(answer -> answer.startsWith("HTTP/1.1 200"))
        .hasSizeGreaterThanOrEqualTo(36);
  }

  private String get(String path, String... headers) throws IOException {
    return read(send(endpoint, path, headers));
  }

  private static Socket send(HttpEndpoint to, String path, String... headers) throws IOException {
    StringBuilder request = new StringBuilder("GET " + path + " HTTP/1.0\r\n");
    for (String header : headers) {
      request.append(header).append("\r\n");
    }
    Socket socket = new Socket(to.address().getAddress(), to.address().getPort());
    socket.setSoTimeout(10_000);
    socket.getOutputStream().write((request + "\r\n").getBytes(UTF_8));
    return socket;
  }

  private static String read(Socket socket) throws IOException {
    try (socket) {
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
