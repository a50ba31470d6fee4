package dev.starling.settings.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.settings.Configs;
import dev.starling.settings.ServiceFiles;
import dev.starling.settings.plan.FilePlan;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionsConfigTest {
  static final String FULL = "connections: {drain: 5m, reset: true}\n";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          address: healthy                               | 300 | true
          connections: {}                                | 300 | true
          connections: {drain: 1h}                       | 3600 | true
          connections.reset: no                          | 300 | false
          connections: {drain: off}                      | 0   | true
          policy: unique                                 | 0   | true
          policy: unique, connections: {drain: 0s}       | 0   | true
          address: link                                  | 0   | true
          onClaim: [/bin/true]                           | 0   | true
          onClaim: [a], connections.drain: 0s            | 0   | true
          onClaim: [a], connections.drain: 5m            | 0   | true
          onClaim: [a], promotes: no, connections.drain: 9s | 9 | true
          onRelease: [/bin/true], connections.drain: 10s | 10  | true
          """)
  void aServiceInheritsKeyByKey(String own, int seconds, boolean reset) {
    assertThat(FilePlan.of(Configs.extended(file(own) + FULL), Peering.NONE).connections().values())
        .containsExactly(ConnectionRule.of("web", Duration.ofSeconds(seconds)).withReset(reset));
  }

  @Test
  void theFileOverridesEachVariable() {
    var both = Map.of("STARLING_CONNECTIONS_DRAIN", "5m", "STARLING_CONNECTIONS_RESET", "true");
    String file = "keyFile: key\nkubernetes: {}\n";

    assertThat(AssignConfigTest.good(file, both).connections())
        .isEqualTo(new ConnectionSettings(Duration.ofMinutes(5), true));
    assertThat(AssignConfigTest.good(file + "connections: {drain: 0s}", both).connections())
        .isEqualTo(new ConnectionSettings(Duration.ZERO, true));
    assertThat(AssignConfigTest.good(file + "connections: off", both).connections())
        .isEqualTo(ConnectionSettings.OFF);
    assertThat(AssignConfigTest.faults(file, Map.of("STARLING_CONNECTIONS_DRAIN", "5")).toString())
        .contains("STARLING_CONNECTIONS_DRAIN");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kubernetes: {}                            | ''    | 86400 | true  | true  | true
          kubernetes: {}                            | 10m   | 600   | false | true  | true
          kubernetes: {}, connections.drain: 1m     | ''    | 60    | false | true  | true
          kubernetes: {ping: true}, connections: no | ''    | 0     | false | true  | false
          kubernetes: {ping: false}                 | ''    | 86400 | true  | false | false
          """)
  void aFeatureIsBestEffortUntilASettingNamesIt(
      String keys, String drain, int seconds, boolean connections, boolean pings, boolean ping) {
    var variables =
        Map.of("STARLING_BEST_EFFORT", "connections,ping", "STARLING_CONNECTIONS_DRAIN", drain);

    SpeakerSettings settings = AssignConfigTest.good("{keyFile: key, " + keys + "}", variables);

    KubernetesSection kubernetes = Objects.requireNonNull(settings.kubernetes());
    assertThat(settings.connections())
        .isEqualTo(new ConnectionSettings(Duration.ofSeconds(seconds), seconds > 0));
    assertThat(kubernetes.ping()).isEqualTo(pings);
    assertThat(kubernetes.bestEffort())
        .isEqualTo(new KubernetesSection.BestEffort(connections, ping));
  }

  @Test
  void thePlanLacksAnIpThatKeepsNothing() {
    for (String text : List.of(file("address: owner"), file("connections: off") + FULL)) {
      assertThat(FilePlan.of(Configs.extended(text), Peering.NONE).connections()).isEmpty();
    }
  }

  @Test
  void aReloadAppliesIt() {
    SpeakerSettings next = Configs.extended(Configs.THREE + FULL);
    assertThat(RestartKeys.between(Configs.extended(Configs.THREE), next, null)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          policy: unique, connections.drain: 5m | ''        | or give policy: available
          address: link, connections.drain: 5m  | ''        | answering ARP
          connections: true                     | ''        | such as {drain: 5m, reset: true}
          connections.drain: true               | ''        | is not a duration
          connections.drain: 300                | ''        | has no unit
          connections.drain: 5ms                | ''        | at least 1s
          connections.drain: 2d                 | ''        | out of range
          connections.rest: true                | ''        | mean services[0].connections.reset
          address: owner                        | drain: 5m | under connections
          """)
  void aFaultNamesItsCause(String own, String top, String cause) {
    byte[] bytes = (file(own) + top).getBytes(StandardCharsets.UTF_8);
    assertThat(ConfigFile.read(bytes, Surroundings.named("n1")).faults())
        .map(fault -> fault.text("f"))
        .singleElement()
        .asString()
        .contains(cause);
  }

  private static String file(String own) {
    return ServiceFiles.text(ServiceFiles.web(own));
  }
}
