package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.speaker.report.node.NodeSamples;
import dev.starling.speaker.report.overview.CommandRoute;
import dev.starling.speaker.serve.http.BadRequest;
import dev.starling.speaker.serve.http.HostGuard;
import dev.starling.speaker.serve.http.HttpEndpoint;
import dev.starling.speaker.serve.http.HttpReply;
import dev.starling.speaker.serve.http.HttpRoute;
import dev.starling.speaker.serve.http.Query;
import dev.starling.status.answer.Answer;
import dev.starling.status.cluster.Verdict;
import dev.starling.status.node.NodeStatus;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher and the image's client relay the same answers, and give up in the same cases. */
class RelayIT {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  /** The launcher's copy has no jars, and says so when it turns to the full client. */
  private static final String FULL_CLIENT = "no jars in";

  private final NodeStatus status = NodeSamples.host();
  private final List<String> queries = new CopyOnWriteArrayList<>();
  private volatile NodeStatus.Config config = new NodeStatus.Config("/s.yaml", "", List.of());
  private volatile HttpRoute route =
      new CommandRoute(
          () -> config, () -> status, () -> new Verdict("warning", "a|b $(id) %s", 0, List.of()));

  @TempDir private Path folder;
  private HttpServer server;
  private int port;

  /** The JDK reads its servers' limits once in a JVM, so the speaker's endpoint must come first. */
  @BeforeAll
  static void setTheLimitsOfOtherTests() {
    HttpEndpoint.startWaiting(
            new InetSocketAddress(LOOPBACK, 0),
            () -> ProblemCode.QUORUM_FORCED.of("", ""),
            HostGuard.DEFAULT)
        .close();
  }

  @BeforeEach
  void start() throws IOException {
    Files.copy(
        Path.of("../bin/starling"), Files.createDirectory(folder.resolve("bin")).resolve("s"));
    server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    server.createContext(
        Answer.ROUTE,
        exchange -> {
          try (exchange) {
            queries.add(exchange.getRequestURI().getQuery());
            HttpReply reply = reply(exchange.getRequestURI().getRawQuery());
            exchange.sendResponseHeaders(reply.code(), reply.length());
            reply.body().writeTo(exchange.getResponseBody());
          }
        });
    server.start();
    port = server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void theTextAndTheExitCodeAreRelayed() throws IOException, InterruptedException {
    assertRelayed(new Answer("STARLING WARNING - a/b $(id) %s\n", 1), "status", "-o", "nagios");
    NodeStatus.Ip other = status.ips().stream().filter(it -> !it.owned()).findFirst().orElseThrow();
    assertRelayed(new Answer("", 3), "owns", "-q", other.ip());
  }

  @Test
  void anErrorIsLeftToTheFullClient() throws IOException, InterruptedException {
    assertRelayed(null, "owns", "no-such-service");
    assertRelayed(null, "status", "-o", "nagios", "--watch");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a b", "a&line=owns", "a\r\nHost:", "$(id)", "*", "%41", "@file", ""})
  void aWordThatNeedsAnEscapeIsNotSent(String word) throws IOException, InterruptedException {
    assertRelayed(null, "owns", word);
    assertThat(queries).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ok\n", "n1 owns it.\nstarling-ex", "\033[2J\nstarling-exit 0\n"})
  void aForeignOrCutResponseIsNoAnswer(String body) throws IOException, InterruptedException {
    route = _ -> HttpReply.text(200, body);
    assertRelayed(null, "owns", "web");
  }

  @Test
  void aSpeakerWithoutTheRouteGivesNoAnswer() throws IOException, InterruptedException {
    route = _ -> HttpReply.text(404, "starling-exit 0\n");
    assertRelayed(null, "owns", "web");
  }

  @Test
  void theWaitForAHungOrAbsentSpeakerEnds() throws IOException, InterruptedException {
    try (var silent = new ServerSocket(0, 1, LOOPBACK)) {
      port = silent.getLocalPort();
      // The first two connections fill the backlog, so the next two hang in their connect.
      assertRelayed(null, "owns", "web");
      assertRelayed(null, "owns", "web");
    }
    assertRelayed(null, "owns", "web");
  }

  @Test
  void aSpeakerAnswersOnlyForItsOwnSettingsWhileTheyAreGood() {
    String query = "line=status+-o+nagios&settings=";
    assertThat(reply(query + "/s.yaml").code()).isEqualTo(200);
    assertThat(reply(query + "/other.yaml").code()).isEqualTo(400);
    config = new NodeStatus.Config("/s.yaml", "", /* good= */ false, List.of(), null);
    assertThat(reply(query + "/s.yaml").code()).isEqualTo(400);
    config = new NodeStatus.Config("s.yaml", "", List.of());
    assertThat(reply(query + "s.yaml").code()).as("relative to another folder").isEqualTo(400);
  }

  private HttpReply reply(String query) {
    try {
      return route.answer(Query.of(query));
    } catch (BadRequest _) {
      return HttpReply.text(400, "refused\n");
    }
  }

  private void assertRelayed(@Nullable Answer expected, String... line)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of(line));
    words.addAll(List.of("-a", "127.0.0.1:" + port));
    assertThat(byLauncher(words)).isEqualTo(expected);
    var text = new StringWriter();
    var code = Relay.run(words, new Console(new PrintWriter(text), new PrintWriter(text)));
    assertThat(code.isEmpty() ? null : new Answer(text.toString(), code.getAsInt()))
        .isEqualTo(expected);
  }

  private @Nullable Answer byLauncher(List<String> words) throws IOException, InterruptedException {
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    var builder = new ProcessBuilder("bash", folder.resolve("bin/s").toString());
    builder.command().addAll(words);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    assertThat(process.waitFor(Duration.ofSeconds(30))).isTrue();
    if (Files.readString(err).contains(FULL_CLIENT)) {
      assertThat(out).isEmptyFile();
      assertThat(Files.readAllLines(err)).hasSize(1);
      return null;
    }
    assertThat(err).isEmptyFile();
    return new Answer(Files.readString(out), process.exitValue());
  }
}
