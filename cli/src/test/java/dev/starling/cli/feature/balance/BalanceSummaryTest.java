package dev.starling.cli.feature.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.settings.Configs;
import dev.starling.settings.config.SpeakerSettings;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BalanceSummaryTest {
  private static final String CHECKED = "balance: true\nchecks: [{tcp: 80}]";

  @Test
  void itNamesWhatIsImplied() {
    assertThat(BalanceSummary.lines(Configs.extended(Configs.THREE))).isEmpty();
    assertThat(BalanceSummary.lines(web("balance: true")))
        .containsExactly(
            "balance of web: all ports, by flow, equal weights; implies address: owner (on every"
                + " serving host) and connections.drain: 5m");
  }

  @Test
  void itShowsTheWeightOfEachAllowedNode() {
    String own =
        """
        balance: {hash: client, weights: {n2: 3}, ports: [443, udp/53]}
        nodes: [n1, n2]
        address: healthy
        connections: {drain: 5m}
        """;
    assertThat(BalanceSummary.lines(web(own)))
        .containsExactly("balance of web: udp/53 tcp/443 udp/443, by client, weights n1=1 n2=3");
  }

  @Test
  void withKubernetesItIsTheDefault() {
    String file = "bind: 192.0.2.1\nkeyFile: key\nkubernetes: {namespace: lb, balance: true}\n";
    assertThat(BalanceSummary.lines(Configs.extended(file)))
        .containsExactly(
            "balance, by default: Services with externalTrafficPolicy Local; implies a drain");
  }

  @Test
  void itWarnsOfSettingsThatLoseFlowsOrLeaveNodesIdle() {
    String peers =
        IntStream.rangeClosed(4, 17)
            .mapToObj(n -> "  - {name: n" + n + ", address: 192.0.2." + n + "}\n")
            .collect(Collectors.joining("", "peers:\n", ""));
    String large = Configs.THREE.replace("peers:\n", peers) + CHECKED.indent(4);

    assertThat(BalanceSummary.warnings(web(CHECKED))).isEmpty();
    assertThat(BalanceSummary.warnings(web("balance: true")))
        .singleElement()
        .asString()
        .startsWith("services[0].balance: without checks");
    assertThat(BalanceSummary.warnings(web(CHECKED + "\naddress: none")))
        .singleElement()
        .asString()
        .contains("every node must accept the IPs");
    assertThat(BalanceSummary.warnings(Configs.extended(large)))
        .containsExactly("services[0].balance: only 16 of its 17 nodes serve at a time");
  }

  private static SpeakerSettings web(String own) {
    return Configs.extended(Configs.THREE + own.indent(4));
  }
}
