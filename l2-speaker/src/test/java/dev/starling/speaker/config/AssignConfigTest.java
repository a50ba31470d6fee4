package dev.starling.speaker.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.speaker.config.assign.AssignSettings;
import dev.starling.speaker.config.assign.PoolOptions;
import dev.starling.speaker.config.assign.PoolOptions.ServiceAllocation;
import dev.starling.speaker.config.assign.Variables;
import dev.starling.speaker.kube.model.LabelSelector;
import dev.starling.speaker.kube.model.LabelSelector.Requirement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AssignConfigTest {
  static final String FULL =
      """
      keyFile: key
      kubernetes:
        assign: true
        generateKey: true
        pools:
          - {name: lan, addresses: [192.0.2.100-192.0.2.120]}
          - name: web
            addresses: [198.51.100.0/24]
            autoAssign: false
            avoidBuggyIPs: true
            serviceAllocation:
              priority: 10
              namespaces: [shop]
              namespaceSelectors:
                - matchLabels: {example.com/team: web}
              serviceSelectors:
                - matchExpressions:
                    - {key: tier, operator: In, values: [edge, ""]}
      """;

  private static final Map<String, String> ALL_SET =
      Map.of(
          "STARLING_ASSIGN", "true",
          "STARLING_GENERATE_KEY", "true",
          "STARLING_AUTO_ROTATE", "24h",
          "STARLING_HTTP_ADDRESS", "0.0.0.0");

  @Test
  void poolsHaveTheFieldsOfAnIpAddressPool() {
    var team = new LabelSelector(new TreeMap<>(Map.of("example.com/team", "web")), List.of());
    var tier =
        new LabelSelector(
            new TreeMap<>(), List.of(new Requirement("tier", "In", List.of("edge", ""))));
    var allocation = new ServiceAllocation(10, Set.of("shop"), List.of(team), List.of(tier));

    assertThat(good(FULL, Map.of()).assignment())
        .isEqualTo(
            new AssignSettings(
                true,
                true,
                Map.of(
                    "lan", new PoolOptions(true, false, null),
                    "web", new PoolOptions(false, true, allocation))));
  }

  @Test
  void variablesAreDefaults() {
    ExtendedConfig config = good("keyFile: key\nkubernetes: {}", ALL_SET);

    assertThat(config.assignment()).isEqualTo(new AssignSettings(true, true, Map.of()));
    assertThat(config.base().kubernetes().autoRotate()).isEqualTo(Duration.ofHours(24));
    assertThat(config.base().http().getAddress().isAnyLocalAddress()).isTrue();
  }

  @Test
  void theFileOverridesTheVariables() {
    String file =
        """
        keyFile: key
        http: {address: 127.0.0.1}
        kubernetes: {assign: false, generateKey: false, autoRotate: ""}
        """;

    assertThat(good(file, ALL_SET)).isEqualTo(good("keyFile: key\nkubernetes: {}", Map.of()));
  }

  private static ConfigFile.Reading read(String yaml, Map<String, String> environment) {
    var host = new Surroundings("n1", "192.0.2.1", "lb");
    return ConfigFile.read(yaml.getBytes(UTF_8), host, null, new Variables(environment));
  }

  private static ExtendedConfig good(String yaml, Map<String, String> environment) {
    ConfigFile.Reading reading = read(yaml, environment);
    assertThat(reading.result()).isInstanceOf(ConfigResult.Good.class);
    return reading.config();
  }
}
