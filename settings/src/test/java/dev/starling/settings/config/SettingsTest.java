package dev.starling.settings.config;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.time.Durations;
import dev.starling.settings.PageTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
  @Test
  void thePageHasTheTables() throws IOException {
    var tables = SettingsFeatures.TABLE.stream().collect(groupingBy(it -> tableOf(it.key())));
    for (var table : tables.entrySet()) {
      PageTable.check("settings", table.getKey(), rows(table.getValue()));
    }
  }

  /** Returns the marker of the page's table that has this setting. */
  private static String tableOf(String key) {
    return switch (key.replace("services[].", "").split("[.\\[]", 2)[0]) {
      case "checks" -> "checks";
      case "onClaim", "onRelease", "promotes", "takeoverDelay", "onStateChange" -> "commands";
      case "webhookFile", "routeCommand", "commandTimeout", "commandUser" -> "commands";
      case "replicated", "onStandbyChange", "fenceCommand", "fenceTimeout" -> "commands";
      case "bgp" -> "bgp";
      case "detection", "witness", "settle", "restartGrace", "realtime" -> "detection";
      case "http" -> "http";
      case "kubernetes" -> key.startsWith("kubernetes.pools") ? "pools" : "kubernetes";
      case "prefer", "failback", "failbackDamping", "serviceProbes", "spread", "connections" ->
          key.startsWith("services") ? "services" : "all-services";
      default -> key.startsWith("services") ? "services" : "cluster";
    };
  }

  private static List<List<String>> rows(List<Setting> settings) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Setting", "Form", "Default", "Meaning"));
    List<String> previous = List.of();
    for (Setting setting : settings) {
      String keys = "`" + setting.key() + "`" + (setting.live() ? "" : " (restart)");
      List<String> cells = cells(setting);
      if (cells.equals(previous)) {
        keys = rows.removeLast().getFirst() + ", " + keys;
      }
      rows.add(List.of(keys, cells.get(0), cells.get(1), cells.get(2)));
      previous = cells;
    }
    return rows;
  }

  @Test
  void anErrorSuggestsOnlyADurationThatItsSettingAccepts() {
    assertThat(SettingsFeatures.TABLE)
        .filteredOn(it -> it.kind() == Setting.Kind.DURATION)
        .anyMatch(it -> it.name().equals("takeoverDelay") && it.exampleDuration().equals("30s"))
        .allSatisfy(
            it ->
                assertThat(Durations.parse(it.exampleDuration()))
                    .as(it.key())
                    .isBetween(Duration.ofMillis(it.min()), Duration.ofMillis(it.max())));
  }

  /** Settings that only repeat others get equal cells, so that they share a row. */
  private static List<String> cells(Setting setting) {
    String doc = setting.doc();
    if (setting.key().contains("Selectors[].")) {
      return List.of("", "", "As in a Kubernetes label selector.");
    }
    if (setting.key().matches("bgp\\.staticBfd\\[]\\.(nodes|source)")) {
      return List.of("", "", "As in `bgp.peers[]`.");
    }
    if (doc.matches("As `[^`]+`\\.")) {
      return List.of("", "", doc.replaceFirst("As (.+)\\.\\w+`", "As in $1`"));
    }
    String limits = setting.limits();
    boolean plain = limits.isEmpty() || limits.endsWith(" bytes") || limits.endsWith(" elements");
    String form =
        (setting.form() + (plain ? "" : ", " + limits))
            .replace("true or false", "Boolean")
            // A range shows the form by its units.
            .replaceFirst("^(number|duration), (?=\\d)", "");
    return List.of(
        form,
        setting.fallback(),
        doc.replaceFirst("that gives `\\w+`", "that gives this field of the peer")
            .replace(" A relative path starts at the folder of this file.", ""));
  }

  @Test
  void keysAreUniqueAndWithinLimits() {
    assertThat(new TreeSet<>(SettingsFeatures.TABLE.stream().map(Setting::key).toList()))
        .hasSameSizeAs(SettingsFeatures.TABLE);
    assertThat(SettingsFeatures.TABLE)
        .allSatisfy(
            setting -> {
              assertThat(setting.min()).isLessThanOrEqualTo(setting.max());
              assertThat(setting.doc()).endsWith(".");
              assertThat(setting.required() && setting.defaultText() != null).isFalse();
            });
  }

  @Test
  void everySharedSettingIsInTheFullFile() {
    List<Setting> ofFeatures = SettingsFeatures.tableEdits().addedRows().toList();
    for (Setting setting : SettingsFeatures.TABLE) {
      String name = setting.name();
      // oneNodeCluster rules peers out, and each feature's own test checks its rows.
      if (!name.equals("oneNodeCluster") && !ofFeatures.contains(setting)) {
        String full =
            setting.key().startsWith(Settings.KUBERNETES)
                ? KubernetesConfigTest.FULL
                    + KubernetesConfigTest.PODS
                    + ClusterBgpConfigTest.FULL
                    + AssignConfigTest.FULL
                : ConfigFileTest.FULL
                    + ChecksConfigTest.FULL
                    + ChecksConfigTest.ROLE
                    + ChecksConfigTest.SELECTS
                    + ChecksConfigTest.SYNCHRONOUS
                    + FenceConfigTest.FENCED
                    + VoterConfigTest.VOTER
                    + PlacementConfigTest.FULL
                    + ConnectionsConfigTest.FULL
                    + ProbePortsTest.SERVICE
                    + BackendConfigTest.FULL
                    + BgpConfigTest.FULL
                    + ClusterBgpConfigTest.FULL;
        assertThat(full).contains(name + ":");
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          node: n1          | node: n9                     | node
          bind: 10.0.0.1    | bind: 10.0.0.9               | bind
          port: 7947        | port: 7999                   | port
          cluster: herd     | cluster: flock               | cluster
          interval: 25ms    | interval: 30ms               | detection.interval
          timeout: 1s       | timeout: 2s                  | detection.timeout
          observers: 6      | observers: 5                 | detection.observers
          settle: 1m        | settle: 2s                   | settle
          realtime: true    | realtime: false              | realtime
          address: "::"     | address: "::1"               | http.address
          port: 80          | port: 81                     | http.port
          name: n2          | name: n7                     | ''
          keyFile: keys     | keyFile: other               | ''
          ips: [10.0.0.80   | ips: [10.0.0.88              | ''
          policy: unique    | policy: available            | ''
          witness: [10      | witness: [11                 | ''
          drain: true       | drain: false                 | ''
          """)
  void whatIsNotLiveNeedsARestart(String was, String is, String key) {
    SpeakerSettings before = ConfigFileTest.good(ConfigFileTest.FULL);
    SpeakerSettings after =
        ConfigFileTest.good(
            ConfigFileTest.FULL
                .replace(was, is)
                .replace("nodes: [n1", "nodes: [n3")
                .replace("n3, n3", "n3"));
    assertThat(RestartKeys.between(before, after, null))
        .isEqualTo(key.isEmpty() ? List.of() : List.of(key));
    assertThat(SettingsFeatures.TABLE.stream().filter(setting -> setting.key().equals(key)))
        .allSatisfy(setting -> assertThat(setting.live()).isFalse());
  }

  @ParameterizedTest
  @CsvSource({
    "intervall, interval",
    "prot, port",
    "PORT, port",
    "adress, address",
    "x, ",
    "prt, port",
    "ipss, ips",
    "completely, "
  })
  void theNearestWordIsGuessed(String typed, String meant) {
    List<String> known = List.of("interval", "port", "address", "ips");
    assertThat(Nearest.to(typed, known)).isEqualTo(meant);
  }
}
