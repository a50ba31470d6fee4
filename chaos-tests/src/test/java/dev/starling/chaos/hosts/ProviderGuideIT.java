package dev.starling.chaos.hosts;

import static dev.starling.chaos.hosts.GuideLab.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.observe.EchoServer;
import dev.starling.chaos.observe.RequestClient;
import dev.starling.chaos.observe.TcpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the guide for a provider's IP on two hosts that share no segment. */
@Tag("packages")
@Tag("alone")
@Tag("long")
class ProviderGuideIT {
  private static final List<String> NODES = List.of("n1", "n2");
  private static final String CURL = "curl -fsS -m 2 http://" + LabProvider.IP + "/";

  private static final String ONE_LINE = " | tr -s '[:space:]' ' '";

  private GuideLab lab;
  private LabProvider provider;
  private Guide guide;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  @BeforeEach
  void boot() throws IOException {
    lab = new GuideLab(2);
    opened.push(lab);
    lab.boot();
    provider = new LabProvider(lab, NODES);
    opened.push(provider);
    for (String node : NODES) {
      Namespace host = lab.network().node(node);
      HttpServer web = host.call(() -> HttpServer.create(new InetSocketAddress(80), 0));
      web.createContext(
          "/",
          exchange -> {
            try (exchange) {
              exchange.sendResponseHeaders(200, 0);
              exchange.getResponseBody().write(node.getBytes(StandardCharsets.UTF_8));
            }
          });
      web.start();
      opened.push(() -> web.stop(0));
      opened.push(TcpServer.naming(host, node));
    }
    guide = new Guide("provider.md", lab);
    guide.follow("Write the command");
    guide.follow("Configure Starling");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void plannedWorkLosesNoRequestAndAFailoverOutlastsAFailingApi() {
    losesNoRequest(
        () -> {
          guide.follow("Planned work");
          awaitHealthyAt("n1");
        });
    assertThat(provider.answers).contains("n2 200");
    assertThat(guide.notFollowed()).isEmpty();

    provider.failing = true;
    lab.network().client().ip("link set n1 down\n");
    lab.await("n2", "! starling why web" + ONE_LINE, "The last run failed (exit code 22");
    lab.await("n2", "! starling status --check", "The service IP is not announced");
    awaitAnswer("n2 429");
    provider.failing = false;
    lab.await(CLIENT, CURL, "n2");
  }

  @Test
  void aRestartACrashAndAStallMoveNothingButADeathInTheGraceDoes() {
    assertThat(lab.on("n1").run("starling doctor")).contains("No service IP on layer 2");
    lab.on("n2").run("chmod 600 /etc/starling/route");
    lab.await("n1", "! starling status --check" + ONE_LINE, "route is not executable");
    lab.on("n2").run("chmod 700 /etc/starling/route");
    provider.answers.clear();
    losesNoRequest(
        () -> {
          for (String signal : List.of("USR1", "KILL")) {
            endSpeaker("n1", signal);
            lab.await("n2", "starling why web", "while its speaker restarts");
            lab.on("n1").run("systemctl enable --now starling");
            awaitHealthyAt("n1");
          }
          lab.on("n1").run("p=$(cat /run/starling/pid); kill -STOP $p; sleep 1; kill -CONT $p");
          awaitHealthyAt("n1");
        });
    assertThat(provider.answers).as(lab::logs).isEmpty();

    endSpeaker("n1", "USR1");
    lab.network().client().ip("link set n1 down\n");
    lab.await(CLIENT, CURL, "n2");
    assertThat(lab.on("n2").run("cat /var/log/starling/speaker.log"))
        .contains("its host has stopped answering");
  }

  @Test
  void theRouteEndsAtTheOwnerAfterALateCallAPartitionAndAStop() {
    losesNoRequest(
        () -> {
          provider.delayed = "n2";
          assertThat(lab.on("n1").attempt("starling drain --timeout 2s").output())
              .contains("still handing over");
          lab.await("n1", "! starling status --check" + ONE_LINE, "n1 is still handing its IPs");
          Patience.await("n2's call", GuideLab.LIMIT, () -> provider.hasDelayedCall, lab::logs);
          provider.answers.clear();
          lab.on("n1").run("starling undrain");
          lab.await("n2", "! starling status --check" + ONE_LINE, "still runs on n2");
          provider.delayed = "";
          awaitAnswer("n2 200");
          awaitHealthyAt("n1");

          provider.answers.clear();
          lab.on(CLIENT).run("echo 0 >/proc/sys/net/ipv4/ip_forward");
          awaitAnswer("n2 200");
          lab.on(CLIENT).run("echo 1 >/proc/sys/net/ipv4/ip_forward");
          awaitHealthyAt("n1");

          endSpeaker("n1", "TERM");
          assertThat(lab.on(CLIENT).run(CURL)).isEqualTo("n2");
        });
  }

  private void endSpeaker(String node, String signal) {
    lab.on(node).run("kill -$1 $(cat /run/starling/pid)", signal);
    lab.await(node, "! kill -0 $(cat /run/starling/pid)", "");
  }

  private void awaitAnswer(String answer) {
    Patience.await(answer, GuideLab.LIMIT, () -> provider.answers.contains(answer), lab::logs);
  }

  private void awaitHealthyAt(String owner) {
    lab.await(owner, "starling why web", owner + " owns " + LabProvider.IP + ", and");
    lab.await(owner, "starling status --check", "2 of 2 nodes are up");
    assertThat(lab.on(CLIENT).run(CURL)).as(lab::logs).isEqualTo(owner);
  }

  private void losesNoRequest(Runnable work) {
    // The client gives up before the kernel would repeat a lost SYN.
    var style = new RequestClient.Style(50, 900, 3_000, 0);
    try (var client =
        new RequestClient(
            lab.network().client(), List.of(LabProvider.IP), EchoServer.PORT, style)) {
      work.run();
      assertThat(client.take())
          .as(lab::logs)
          .isNotEmpty()
          .filteredOn(it -> it.failure() != null && !provider.hasCutOff(it))
          .isEmpty();
    }
  }
}
