package dev.starling.speaker.apps.hooks;

import static dev.starling.settings.ServiceFiles.config;
import static dev.starling.settings.ServiceFiles.web;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.starling.core.Owners;
import dev.starling.core.health.Mandate;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.settings.Configs;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.plan.FilePlan;
import dev.starling.status.json.Json;
import dev.starling.status.node.ApplicationStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code onStateChange} as a real process, also with the examples of the manual. */
@Tag("timed")
class StateCommandTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  @TempDir Path folder;
  private volatile boolean healthy = true;
  private final HookRunner runner =
      new HookRunner("n1", () -> true, _ -> healthy, _ -> true, ReportedStates.NONE);

  record Message(String text) {}

  @AfterEach
  void stop() throws InterruptedException {
    runner.stop(Duration.ZERO);
  }

  @Test
  void theManualsExampleSendsMail() throws IOException, InterruptedException {
    Path mail = folder.resolve("mail");
    Files.writeString(mail, "#!/bin/sh\n{ printf '%s|' \"$@\"; cat; } >>" + log() + "\n");
    Files.setAttribute(mail, "unix:mode", 0700);
    elect(example("| mail ", "| " + mail + " "), "n2");
    awaitSuccesses(1);
    healthy = false;
    awaitSuccesses(2);
    runner.stop(LIMIT);

    assertThat(Files.readAllLines(log()))
        .containsExactly(
            "-s|web on n1: standby|ops@example.com|It was stopped. Reason: start",
            "-s|web on n1: faulty|ops@example.com|It was standby. Reason: unhealthy",
            "-s|web on n1: stopped|ops@example.com|It was faulty. Reason: stop");
  }

  @Test
  void theManualsWebhookGetsEachChangeInOrderAlsoAfterAnError()
      throws IOException, InterruptedException {
    List<String> requests = new CopyOnWriteArrayList<>();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/s3cr",
        exchange -> {
          var headers = exchange.getRequestHeaders();
          byte[] body = exchange.getRequestBody().readAllBytes();
          boolean good =
              "application/json".equals(headers.getFirst("Content-Type"))
                  && "Basic bWU6cEBzcw==".equals(headers.getFirst("Authorization"));
          requests.add(good ? Json.read(body, Message.class).text() : "wrong headers");
          exchange.sendResponseHeaders(requests.size() == 1 ? 503 : 204, -1);
          exchange.close();
        });
    server.start();
    try {
      String url = "http://me:p%40ss@127.0.0.1:" + server.getAddress().getPort() + "/s3cr\n";
      Path file = Files.writeString(folder.resolve("webhook"), url);
      SpeakerSettings config = example("/etc/starling/webhook", file.toString());
      elect(config, "n1");
      await().atMost(LIMIT).until(() -> !requests.isEmpty());
      elect(config, "n2");
      awaitSuccesses(2);
      assertThat(new ApplicationStatus(List.of(), runner.status()).failedCommands()).isEmpty();
      runner.stop(LIMIT);
      assertThat(requests)
          .containsExactly(
              "web on n1: stopped -> owner (start)",
              "web on n1: stopped -> owner (start)",
              "web on n1: owner -> standby (moved)",
              "web on n1: standby -> stopped (stop)");
    } finally {
      server.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:1/s3cr,     cannot connect",
    "'\uFEFFhttp://127.0.0.1:1/s3cr', cannot connect",
    "http://127.0.0.1:99999/s3cr, must have one line",
    "s3cr,                        must have one line",
    "http://127.0.0.1:1/ s3cr,    must have one line"
  })
  void aWebhookThatFailsIsAWarningWithoutItsUrlAndDelaysNoCommand(String url, String error)
      throws IOException {
    Path file = Files.writeString(folder.resolve("webhook"), url);
    elect(config(web("onStateChange: [/bin/true], webhookFile: " + file)), "n1");
    await().atMost(LIMIT).until(() -> runner.status().getLast().failed());
    await().atMost(LIMIT).until(() -> runner.status().getFirst().successes() == 1);
    assertThat(runner.status().getLast().error().reveal()).contains(error).doesNotContain("s3cr");
    assertThat(new ApplicationStatus(List.of(), runner.status()).failedCommands())
        .singleElement()
        .matches(problem -> problem.message().contains("webhook of web failed"));
  }

  @Test
  void aMessageThatFindsNoRoomIsCountedAndReported() throws IOException {
    Path file = Files.writeString(folder.resolve("webhook"), "http://127.0.0.1:1/");
    var settings = new StringBuilder("node: n1\nbind: 127.0.0.2\nkeyFile: key\n");
    settings.append("oneNodeCluster: true\nservices:\n");
    for (int i = 1; i <= 1_030; i++) {
      settings.append(
          "- {name: s%s, ips: ['2001:db8::%1$s'], webhookFile: %s}\n".formatted(i, file));
    }
    elect(Configs.extended(settings.toString()), "n1");

    await()
        .atMost(LIMIT)
        .until(
            () -> new ApplicationStatus(List.of(), runner.status()).droppedMessages().size() == 6);
    assertThat(runner.status())
        .filteredOn(it -> it.dropped() != null)
        .allMatch(it -> Objects.equals(it.dropped(), 1L));
  }

  @Test
  void aHungCommandDelaysNeitherOnClaimNorARestart() throws IOException, InterruptedException {
    String script = "echo $STARLING_EVENT $STARLING_STATE $STARLING_HANDLED >>" + log();
    SpeakerSettings config =
        config(
            web(
                "promotes: false, onClaim: [sh, -c, '%s'], onStateChange: [sh, -c, '%1$s; sleep 25']"
                    .formatted(script)));
    elect(config, "n2");
    awaitLog("state BACKUP false");
    elect(config, "n1");
    awaitLog("state BACKUP false", "claim MASTER", "state MASTER true");

    runner.expectRestart();
    long start = System.nanoTime();
    runner.stop(LIMIT);
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(LIMIT.dividedBy(2));
    assertThat(runner.status()).noneMatch(it -> it.failed() || it.state().equals("running"));
    assertThat(Files.readAllLines(log())).hasSize(3);
  }

  @Test
  void aReportHidesNoFailedOnClaimAndItsOwnFailureIsAWarning() {
    elect(config(web("promotes: false, onClaim: [/bin/false], onStateChange: [/bin/true]")), "n1");
    awaitSuccesses(1);
    assertThat(new ApplicationStatus(List.of(), runner.status()).failedCommands()).hasSize(1);

    elect(config(web("onStateChange: [/bin/false]")), "n2");
    await().atMost(LIMIT).until(() -> runner.status().getLast().failed());
    assertThat(new ApplicationStatus(List.of(), runner.status()).failedCommands())
        .singleElement()
        .matches(problem -> problem.message().contains("onStateChange of web failed"));
  }

  /** Returns the manual's block that has {@code original}, with a stand-in for that. */
  private static SpeakerSettings example(String original, String standIn) throws IOException {
    String manual = Files.readString(Path.of("../docs/guides/commands.md"), UTF_8);
    String block =
        Stream.of(manual.split("```(yaml)?\n", -1))
            .filter(it -> it.startsWith("services:") && it.contains(original))
            .findFirst()
            .orElseThrow();
    return Configs.extended(
        "node: n1\nbind: 127.0.0.2\nkeyFile: key\noneNodeCluster: true\n"
            + block.replace(original, standIn));
  }

  private void elect(SpeakerSettings config, String owner) {
    runner.configure(config);
    var byIp = new TreeMap<>(Map.of(config.services().getFirst().ips().getFirst(), owner));
    var nodes = new TreeSet<>(Set.of("n1", "n2"));
    var owners =
        new Owners(
            byIp,
            new TreeSet<>(),
            FilePlan.of(config, Peering.NONE).plan(),
            nodes,
            false,
            Set.of());
    runner.ownersChanged(owners, true, false, Set.of(), Set.of(), Mandate.NONE);
  }

  private void awaitSuccesses(int count) {
    await().atMost(LIMIT).until(() -> runner.status().getLast().successes() == count);
  }

  private void awaitLog(String... lines) {
    await()
        .atMost(LIMIT)
        .until(() -> Files.exists(log()) && Files.readAllLines(log()).equals(List.of(lines)));
  }

  private Path log() {
    return folder.resolve("log");
  }
}
