package dev.starling.speaker.announce.bgp.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import dev.starling.settings.Configs;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnusedPeersTest {
  private static final String HEAD =
      """
      node: n1
      keyFile: key
      peers: [{name: n1, address: 192.0.2.1}, {name: n2, address: 192.0.2.2}]
      """;
  private static final String PEERS =
      "bgp: {localAs: 65001, peers: [{address: 192.0.2.254, as: 65000}]}\n";

  @Test
  void peersWithoutABgpServiceAreAProblem() {
    assertThat(causes(PEERS, "l2")).containsExactly("bgp_no_service");
    assertThat(causes(PEERS, "bgp")).isEmpty();
    assertThat(causes("", "l2")).isEmpty();
  }

  private static List<String> causes(String bgp, String announce) {
    String services = "services: [{name: web, ips: [198.51.100.1], announce: " + announce + "}]";
    return UnusedPeers.problems(Configs.extended(HEAD + bgp + services)).stream()
        .map(Problem::cause)
        .toList();
  }
}
