package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** One speaker shows the whole cluster, and predicts a failure that then happens. */
@Tag("bgp")
@Tag("status")
@Tag("long")
class OverviewIT extends BgpCase {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String SETTINGS =
      """
      services:
        - {name: near, ips: [10.77.0.128], address: owner, prefer: [n1, n2]}
        - {name: pinned, ips: [10.77.0.129], address: owner, nodes: [n1]}
        - {name: far, ips: [198.51.100.100], announce: [bgp], address: healthy}
        - {name: lonely, ips: [198.51.100.101], announce: [bgp], address: healthy, nodes: [n1]}
      bgp:
        localAs: 65001
        peers: [{address: 10.77.0.254, as: 65000}]
      """;

  @Test
  void aBystanderPredictsAndThenShowsAFailover() throws IOException {
    build(3, Router::bird, List.of(BgpLab.IPV4));
    lab.router().configure(lab.sessions(neighbor -> neighbor));
    start(SETTINGS);
    await(
        "all routes",
        () -> get("n3", "/api/ips?service=far").at("/ips/0/routedByCount").asInt() == 3);
    await("a healthy verdict", () -> verdict("n3").path("level").asString().equals("healthy"));
    for (JsonNode node : get("n3", "/api/cluster").path("nodes")) {
      assertThat(node.at("/report/bgp/establishedCount").asInt()).as("%s", node).isOne();
      assertThat(node.at("/report/links/0/mac").asString())
          .isEqualTo(Plan.macOf(node.path("name").asString()));
      assertThat(node.path("key").asString()).hasSize(8);
    }

    assertThat(simulate(0, "n2"))
        .contains("no IP would be lost, 0 would move, 1 would have fewer routes");
    assertThat(simulate(2, "n9")).contains("there is no node 'n9'; the cluster has n1, n2, n3");
    assertThat(simulate(3, "n1"))
        .containsPattern("10.77.0.128 +near +n1 +n2")
        .containsPattern("10.77.0.129 +pinned +n1 +no other node may own it")
        .containsPattern("198.51.100.101 +lonely +- +no other node announces it");

    lab.powerOff("n1");

    await("the failover of n2 on n3", () -> hasFailover("n3"));
    assertThat(get("n3", "/api/ips?node=n2").findValuesAsString("service"))
        .containsExactly("near", "far");
    assertThat(get("n3", "/api/ips?problem=true").findValuesAsString("service"))
        .containsExactly("pinned", "lonely");
    assertThat(verdict("n3").findValuesAsString("cause")).startsWith("ip_unannounced", "node_down");

    speakers.signal("n2", Posix.SIGKILL);
    await("n2 has left", () -> get("n3", "/api/cluster").path("members").asInt() == 1);
    speakers.start("n2");
    await("the history on the new speaker", () -> hasFailover("n2"));
  }

  private JsonNode verdict(String node) {
    return get(node, "/api/cluster").path("verdict");
  }

  private boolean hasFailover(String node) {
    return get(node, "/api/cluster")
        .path("failovers")
        .valueStream()
        .anyMatch(
            each ->
                each.path("cause").asString().equals("DEATH")
                    && each.path("from").asString().equals("n1")
                    && each.path("to").asString().equals("n2")
                    && each.path("totalMillis").asDouble() > 0);
  }

  private String simulate(int code, String down) throws IOException {
    List<String> words =
        List.of(lab.home().resolve("bin/starling").toString(), "simulate", "--down", down);
    Process process =
        new ProcessBuilder(lab.network().node("n3").command(words))
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    System.out.print(output);
    assertThat(process.onExit().join().exitValue()).as(output).isEqualTo(code);
    return output;
  }

  /** Returns a missing node while the speaker does not listen. */
  private JsonNode get(String node, String route) {
    try {
      return JSON.readTree(Ledger.page(lab.network().node(node), route));
    } catch (JacksonException | LabException _) {
      return JSON.missingNode();
    }
  }
}
