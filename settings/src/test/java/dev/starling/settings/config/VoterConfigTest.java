package dev.starling.settings.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.bgpplan.Peering;
import dev.starling.settings.Configs;
import dev.starling.settings.plan.FilePlan;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterConfigTest {
  private static final String PEERS =
      """
      node: n3
      keyFile: key
      peers:
        - {name: n1, address: 192.0.2.1}
        - {name: n2, address: 192.0.2.2}
        - {name: n3, address: 198.51.100.3}
      """;
  static final String VOTER = PEERS + "voteOnly: true\n";

  @Test
  void aVoterNeedsOnlyTheKeyAndThePeers() {
    var plan = FilePlan.of(Configs.extended(VOTER), Peering.NONE).plan();

    assertThat(plan.voteOnly()).isTrue();
    assertThat(plan.expected()).containsExactly("n1", "n2", "n3");
    assertThat(Configs.extended(VOTER + "services: []").voteOnly()).isTrue();
    assertThat(Configs.extended(PEERS).voteOnly()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          services: [{name: db, ips: [192.0.2.80]}]|owns no IP
          bgp: {localAs: 65001, peers: [{name: r, address: 198.51.100.1, as: 65000}]}|no route
          kubernetes: {}|takes its peers from this file
          """)
  void aVoterRefusesWhatWouldMakeItServe(String setting, String fault) {
    var reading = ConfigFile.read((VOTER + setting).getBytes(UTF_8), Surroundings.named("n3"));

    assertThat(reading.config()).isNull();
    assertThat(reading.faults())
        .anySatisfy(
            it ->
                assertThat(it.text("f"))
                    .contains("a host with voteOnly", fault, "or remove voteOnly"));
  }

  @Test
  void aChangeNeedsARestart() {
    assertThat(RestartKeys.between(Configs.extended(PEERS), Configs.extended(VOTER), null))
        .containsExactly("voteOnly");
  }
}
