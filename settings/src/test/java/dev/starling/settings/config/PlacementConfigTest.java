package dev.starling.settings.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.election.ServiceIp;
import dev.starling.settings.Configs;
import dev.starling.settings.plan.FilePlan;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementConfigTest {
  private static final String HEAD =
      """
      node: n1
      keyFile: key
      peers: [{name: n1, address: 192.0.2.1}, {name: n2, address: 192.0.2.2}]
      """;

  static final String FULL =
      HEAD
          + """
          prefer: [n2]
          failback: never
          services:
          - name: web
            ips: [192.0.2.81, 192.0.2.80]
            together: true
            prefer: [n1, n2]
            failback: 30s
          - {name: mail, ips: [192.0.2.25]}
          """;

  @Test
  void thePlanHasTheDefaultsAndARuleForEachServiceWithSettings() {
    var web =
        new ServiceRule(
            new Preference(List.of("n1", "n2"), Duration.ofSeconds(30)),
            ServiceIp.of("192.0.2.81"),
            ServiceHealth.HEALTHY);

    assertThat(FilePlan.of(Configs.extended(FULL), Peering.NONE).placement())
        .isEqualTo(
            new PlacementRules(
                new Preference(List.of("n2"), Preference.NEVER),
                new TreeMap<>(Map.of("web", web))));
  }

  @ParameterizedTest
  @CsvSource({"'', '', P36500D", "'failback: 0s', '', PT0S", "'', 'failback: 5s', PT5S"})
  void aCheckOnTheOwnerTurnsFailbackOffUnlessTheFileSetsIt(String top, String own, Duration time) {
    String service = "{name: a, ips: 192.0.2.9, checks: {tcp: 1, when: owner}, " + own + "}";
    PlacementRules rules =
        FilePlan.of(Configs.extended(HEAD + top + "\nservices: [" + service + "]"), Peering.NONE)
            .placement();
    Preference preference = rules.services().firstEntry().getValue().preference();
    assertThat(preference.orElse(rules.defaults()).failback()).isEqualTo(time);
  }

  @Test
  void aFileWithoutTheseSettingsHasNoRules() {
    assertThat(FilePlan.of(Configs.extended(Configs.THREE), Peering.NONE).placement())
        .isEqualTo(PlacementRules.NONE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          prefer: n2                  | prefer: [n2]
          prefer: "n2, n1"            | prefer: [n2, n1]
          failback: Never             | failback: never
          failback: 0                 | failback: 0s
          failback: 2 min             | failback: 120s
          together: yes               | together: true
          prefer: ~                   | together: false
          """)
  void otherSpellingsMeanTheSame(String written, String plain) {
    assertThat(read(written).config()).isNotNull().isEqualTo(read(plain).config());
  }

  @Test
  void aServiceCanSwitchTheDefaultsOff() {
    SpeakerSettings config = Objects.requireNonNull(read("prefer: [], failback: 0s").config());
    Preference own = config.services().getFirst().preference();

    assertThat(own.orElse(new Preference(List.of("n2"), Preference.NEVER)))
        .isEqualTo(new Preference(List.of(), Duration.ZERO));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          prefer: [n1, n1]          | "n1" is given twice
          prefer: [m2]              | "m2" is neither a peer nor this node
          prefer: [n2], nodes: [n1] | "n2" is not in the service's nodes
          prefer: {n1: 100}         | give a list of names
          failback: 30              | "30" has no unit
          failback: false           | give a duration such as 30s, 0s for at once, or never
          failback: 31d             | 31d is out of range
          together: maybe           | "maybe" is not a boolean
          """)
  void aMistakeIsNamed(String written, String fault) {
    assertThat(read(written).faults())
        .singleElement()
        .satisfies(found -> assertThat(found.text("f")).contains(fault));
  }

  private static ConfigFile.Reading read(String settings) {
    String text = HEAD + "services: [{name: web, ips: [192.0.2.80], " + settings + "}]";
    return ConfigFile.read(text.getBytes(StandardCharsets.UTF_8), Surroundings.named("host"));
  }
}
