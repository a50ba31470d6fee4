package dev.starling.chaos.bgp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Processes;
import dev.starling.chaos.Steps;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.Probe;
import dev.starling.chaos.observe.RequestClient;
import dev.starling.chaos.observe.TcpServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One maintenance of n1 with {@code starling drain} and {@code undrain}, in order. */
@Steps
@Tag("bgp")
@Tag("long")
class DrainIT extends BgpCase {
  private static final String NEAR = "10.77.0.128";
  private static final List<String> ROUTED = List.of(BgpLab.IPV4);
  private static final String SETTINGS =
      """
      services:
        - {name: near, ips: [10.77.0.128], address: owner, prefer: [n1]}
        - {name: sticky, ips: [10.77.0.129], prefer: [n1], failback: 1h}
        - {name: far, ips: [198.51.100.100], announce: [bgp], address: healthy}
      bgp:
        localAs: 65001
        peers: [{address: 10.77.0.254, as: 65000}]
      """;

  private final List<TcpServer> applications = new ArrayList<>();

  @AfterAll
  void closeApplications() throws IOException {
    applications.forEach(TcpServer::close);
  }

  @BeforeAll
  void startLab() {
    build(2, Router::bird, ROUTED);
    lab.router().configure(lab.sessions(neighbor -> neighbor));
    for (String node : lab.nodes()) {
      applications.add(TcpServer.naming(lab.network().node(node), node));
    }
    start(SETTINGS);
    lab.awaitRoutes(ROUTED, lab.nodes());
    // The router has a route before its speaker knows of the session. A drain is refused till then.
    List<String> forecast =
        List.of(lab.home().resolve("bin/starling").toString(), "simulate", "--down=n1", "--drain");
    var command = new ProcessBuilder(lab.network().node("n1").command(forecast));
    await("a standby for each IP", () -> Processes.run(command, BgpLab.LIMIT).isSuccess());
  }

  @Test
  @Order(1)
  void aDrainReturnsAfterTheMoveAndClientsAreServedThroughout() throws IOException {
    try (var near = new RequestClient(lab.network().client(), NEAR);
        var far = new RequestClient(lab.network().node("user"), BgpLab.IPV4)) {
      long begin = System.nanoTime();
      await("an answer of n1", () -> servers(near.since(begin)).contains("n1"));
      long since = System.nanoTime();
      assertThat(run(0, "n1", "drain"))
          .contains("n1 is drained: ")
          .containsPattern("10.77.0.128 +near +n1 +n2\n")
          .containsPattern("198.51.100.100 +far +n1,n2 +n2\n");
      long returned = System.nanoTime();
      Patience.pause(2L * RequestClient.NAME.replyMillis());
      for (RequestClient client : List.of(near, far)) {
        List<Probe> during =
            client.since(since).stream().filter(each -> each.sentNanos() < returned).toList();
        // A connection that is open at the moment of the move is lost.
        assertThat(servers(during)).hasSizeGreaterThan(Math.max(20, during.size() - 2));
        assertThat(servers(client.since(returned))).containsOnly("n2");
      }
    }
  }

  @Test
  @Order(2)
  void theLastNodeIsNotDrained() throws IOException {
    assertThat(run(3, "n2", "drain", "--json"))
        .contains("\"outcome\":\"refused\"", "\"lostCount\":3", NEAR, BgpLab.IPV4);
    assertThat(lab.folder().resolve("n2/control")).isDirectoryNotContaining("glob:**/drain-*");
  }

  @Test
  @Order(3)
  void onlyRootMayUndrain() throws IOException {
    // The capability lets the user read a build in root's home. It grants no write access.
    String read = "+dac_read_search";
    List<String> nobody =
        List.of("setpriv", "--reuid=65534", "--inh-caps=" + read, "--ambient-caps=" + read);
    assertThat(run(1, nobody, "n1", "undrain")).contains("permission denied", "as root");
  }

  @Test
  @Order(4)
  void theDrainSurvivesAKillAndAReload() throws IOException {
    speakers.signal("n1", Posix.SIGKILL);
    await("the end of the speaker", () -> !speakers.isDrainingIn("n1", lab.nodes()));
    speakers.start("n1");
    await("a drained member", () -> speakers.isDrainingIn("n1", lab.nodes()));
    speakers.drain("n1", true);
    assertThat(run(0, "n1", "drain")).contains("n1 was already drained.");
    assertThat(run(0, "n1", "status")).contains("drain: true, starling drain");
  }

  @Test
  @Order(5)
  void undrainSaysWhatKeepsTheIpsAway() throws IOException {
    assertThat(run(4, "n1", "undrain")).contains("n1 is still drained by drain: true.");
    speakers.drain("n1", false);
    assertThat(run(0, "n1", "undrain")).contains("failback keeps 1 IP on other nodes");
    lab.awaitRoutes(ROUTED, lab.nodes());
  }

  @Test
  @Order(6)
  void aForcedDrainListsItsLossesAndUndrainBringsThemBack() throws IOException {
    speakers.configure(SETTINGS.replace("failback: 1h", "nodes: [n1]"));
    await("the moved IP", () -> speakers.answers("n1", "10.77.0.129"));
    assertThat(run(0, "n1", "drain", "--force")).contains("2 IPs moved, 1 lost", "LOST IP");
    assertThat(run(0, "n1", "undrain"))
        .contains("3 IPs returned")
        .containsPattern("10.77.0.129 +sticky +- +n1\n");
  }

  private static List<String> servers(List<Probe> probes) {
    return probes.stream().flatMap(each -> each.answer().stream()).map(Probe.Answer::node).toList();
  }

  private String run(int code, String node, String... arguments) throws IOException {
    return run(code, List.of(), node, arguments);
  }

  private String run(int code, List<String> prefix, String node, String... arguments)
      throws IOException {
    List<String> words = new ArrayList<>(prefix);
    words.add(lab.home().resolve("bin/starling").toString());
    words.addAll(List.of(arguments));
    var command = new ProcessBuilder(lab.network().node(node).command(words));
    command.environment().put("STARLING_CONTROL_DIR", lab.folder() + "/" + node + "/control");
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    System.out.print(output);
    assertThat(process.onExit().join().exitValue()).as(output).isEqualTo(code);
    return output;
  }
}
