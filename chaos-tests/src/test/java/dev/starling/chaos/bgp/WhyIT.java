package dev.starling.chaos.bgp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** {@code starling why} and {@code starling status} against real speakers and a router. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("bgp")
@Tag("status")
@Tag("long")
class WhyIT extends BgpCase {
  private static final String SETTINGS =
      """
      bgp:
        localAs: 65001
        peers: [{address: 10.77.0.254, as: 65000}]
      services:
        - {name: near, ips: [10.77.0.128, "fd77::80"], address: owner, prefer: [n1]}
        - {name: agreed, ips: [10.77.0.131], prefer: [FIRST]}
        - {name: plain, ips: [10.77.0.132]}
        - {name: far, ips: [198.51.100.100], announce: [bgp], address: healthy}
        - name: down
          ips: [10.77.0.129]
          nodes: [n2]
          checks: [{name: probe, tcp: 1, interval: 100ms, onFailure: exclude}]
      """;

  @BeforeAll
  void startLab() {
    build(2, Router::bird, List.of(BgpLab.IPV4));
    lab.router().configure(lab.sessions(neighbor -> neighbor));
    var byHash = Rendezvous.order(ServiceIp.of("10.77.0.131"), List.of("n1", "n2"));
    start(SETTINGS.replace("FIRST", byHash.getFirst()));
  }

  @Test
  @Order(1) // before a later test makes the files differ
  void theDoctorSeesTheSession() {
    String settings = speakers.files().configuration("n1").toString();
    assertThat(awaitOutput(starling("n1", "doctor", "--config", settings), 0, "is established"))
        .containsPattern("pass +bgp +Every session is established");
  }

  @Test
  void anotherNodeNamesTheOwnersMacAddress() {
    assertWhy(
        "n2",
        "FD77:0::80/128",
        0,
        "n1 answers NDP for fd77::80",
        Plan.macOf("n1"),
        "Next in line: n2.");
  }

  @Test
  void theHashIsNamedOnlyWhereItDecides() {
    assertWhy("n1", "agreed", 0, "the setting prefer");
    assertWhy("n1", "plain", 0, "by the hash");
  }

  @Test
  void theRoutesOfAllNodesAreNamedWithTheirPeer() {
    assertWhy("n1", "svc/far", 0, "n1 and n2 announce 198.51.100.100 by BGP to 10.77.0.254");
  }

  @Test
  void aPeersFailingCheckIsNamed() {
    assertWhy(
        "n1",
        "down",
        3,
        "No node owns 10.77.0.129",
        "n2 is passed over",
        "(check probe: ",
        "What to do:");
  }

  @Test
  void anUnannouncedIpFailsTheClustersVerdict() {
    String output =
        awaitOutput(
            starling("n1", "status", "--check", "--problems"), 3, "critical", "CHECK_FAILED");

    assertThat(output).contains("0 of 0 announced (only those that match the filter)");
    assertThat(output).containsPattern("(?m)^finding +n2: .*\\n  remedy ");
    // "As far as n1 knows" marks the verdict of a speaker without the cluster's overview.
    assertThat(output).doesNotContain("as far as", "fd77::80");
  }

  @Test
  void aServiceThatOnlyAPeersFileHasIsFound() throws IOException {
    String file = Files.readString(speakers.files().configuration("n2"));
    speakers.files().write("n2", "starling.yaml", file + "  - {name: extra, ips: [10.77.0.130]}\n");
    speakers.signal("n2", Posix.SIGHUP);

    assertWhy("n1", "extra", 0, "n2 answers ARP for 10.77.0.130", "n1 does not know extra.");
    assertWhy("n1", "extar", 4, "Similar names: extra.");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void watchFollowsAFailoverAndOutlivesItsSpeaker() throws IOException {
    Path output = lab.folder().resolve("watch.txt");
    Process watch =
        starling("n2", "status", "--watch", "--service", "near")
            .redirectOutput(output.toFile())
            .start();
    try {
      awaitLine(output, "ip 10.77.0.128 near: owner n1");
      speakers.signal("n1", Posix.SIGKILL);
      awaitLine(output, "member n1: gone");
      awaitLine(output, "ip 10.77.0.128 near: owner n2\n");
      speakers.signal("n2", Posix.SIGKILL);
      awaitLine(output, "the speaker is unreachable, and the data is stale");

      assertThat(watch.isAlive()).isTrue();
      assertThat(read(output)).doesNotContain("ip 10.77.0.129");
    } finally {
      watch.destroyForcibly();
    }
  }

  private void assertWhy(String node, String query, int code, String... parts) {
    assertThat(awaitOutput(starling(node, "why", query), code, parts))
        .doesNotContain("not answered");
  }

  private ProcessBuilder starling(String node, String... arguments) {
    List<String> words = new ArrayList<>(List.of(lab.home().resolve("bin/starling").toString()));
    words.addAll(List.of(arguments));
    ProcessBuilder command = new ProcessBuilder(lab.network().node(node).command(words));
    command.environment().put("STARLING_NODE", node);
    return command.redirectErrorStream(true);
  }

  /** Repeats a command until it exits with {@code code} and prints all {@code parts}. */
  private static String awaitOutput(ProcessBuilder command, int code, String... parts) {
    StringBuilder output = new StringBuilder();
    Patience.await(
        "exit code " + code + " and " + List.of(parts) + " from " + command.command(),
        BgpLab.LIMIT,
        () ->
            run(command, output) == code && Stream.of(parts).allMatch(output.toString()::contains),
        output::toString);
    System.out.print(output);
    return output.toString();
  }

  private static void awaitLine(Path file, String line) {
    Patience.await(line, BgpLab.LIMIT, () -> read(file).contains(line), () -> read(file));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int run(ProcessBuilder command, StringBuilder output) {
    try {
      Process process = command.start();
      output.setLength(0);
      output.append(new String(process.getInputStream().readAllBytes(), UTF_8));
      return process.onExit().join().exitValue();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
