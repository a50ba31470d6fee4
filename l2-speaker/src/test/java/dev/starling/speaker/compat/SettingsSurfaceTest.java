package dev.starling.speaker.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.SettingsFeatures;
import dev.starling.settings.config.Surroundings;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsSurfaceTest {
  private static final Surroundings HOST = new Surroundings("n1", "192.0.2.1", "starling-system");

  @Test
  void settingsKeepTheirNamesFormsAndDefaults() {
    List<String> lines = new ArrayList<>();
    for (Setting setting : SettingsFeatures.TABLE) {
      lines.add(setting.key() + " is " + setting.kind());
      setting.words().forEach(word -> lines.add(setting.key() + " accepts " + word));
      if (setting.defaultText() != null) {
        lines.add((setting.key() + " defaults to " + setting.defaultText()).strip());
      }
      if (!setting.required()) {
        lines.add(setting.key() + " is optional");
      }
      if (setting.live()) {
        lines.add(setting.key() + " needs no restart");
      }
    }
    Baseline.assertKept("settings.txt", lines);
  }

  @Test
  void limitsOnlyWiden() {
    Baseline.writeCurrent(
        "settings-limits.txt",
        SettingsFeatures.TABLE.stream()
            .filter(each -> each.max() > 0)
            .map(each -> each.key() + " " + each.min() + " " + each.max())
            .toList());
    List<String> narrowed =
        Baseline.lines("settings-limits.txt").stream().filter(line -> !isAllowed(line)).toList();
    Baseline.assertNoneMissing("settings-limits.txt", narrowed);
  }

  @Test
  void theShortestFilesKeepTheirMeaning() {
    String host =
        """
        keyFile: key
        peers: [{name: n2, address: 192.0.2.2}]
        services: [{name: web, ips: [192.0.2.80]}]
        """;
    String cluster =
        """
        keyFile: key
        kubernetes: {pools: [{name: own, addresses: [192.0.2.0/24]}]}
        """;
    List<String> lines = new ArrayList<>(read("host", host));
    lines.addAll(read("cluster", cluster));
    Baseline.assertKept("settings-defaults.txt", lines);
  }

  @Test
  void filesWithEverySettingOpenWhole() {
    List<String> lines = new ArrayList<>();
    for (String name :
        List.of(
            "host",
            "one-node",
            "kubernetes",
            "host-31c7adf5",
            "kubernetes-31c7adf5",
            "host-e5bce61e",
            "kubernetes-e5bce61e",
            "host-89306565",
            "kubernetes-89306565",
            "host-feb4e099",
            "kubernetes-feb4e099",
            "host-d42ecceb",
            "host-67440cb8",
            "host-9227522f",
            "host-27105c41",
            "voter-27105c41",
            "kubernetes-27105c41")) {
      lines.addAll(read(name, Baseline.text("files/" + name + ".yaml")));
    }
    Baseline.assertKept("settings-files.txt", lines);
  }

  /** A rule that refuses one of these would stop a user's hosts. Use {@code Value.leaveOut}. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ff1b15e",
        "31c7adf5",
        "e5bce61e",
        "89306565",
        "feb4e099",
        "d42ecceb",
        "67440cb8",
        "9227522f",
        "27105c41"
      })
  void eachExampleOfAReleasedManualOpens(String release) {
    var host = new Surroundings("n1", /* bind= */ null, "starling-system");
    String[] examples = Baseline.text("files/manuals/" + release + ".yaml").split("(?m)^---\n", -1);

    assertThat(examples)
        .hasSizeGreaterThan(1)
        .allSatisfy(it -> assertThat(ConfigFile.read(it, host).faults()).as(it).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void aFileWithoutAByteOrderMarkOpens(String encoding) {
    String text = Baseline.text("files/host.yaml");

    assertThat(ConfigFile.read(text.getBytes(Charset.forName(encoding)), HOST))
        .isEqualTo(ConfigFile.read(text, HOST));
  }

  private static boolean isAllowed(String keyMinMax) {
    String[] words = keyMinMax.split(" ", -1);
    return SettingsFeatures.TABLE.stream()
        .anyMatch(
            setting ->
                setting.key().equals(words[0])
                    && setting.min() <= Long.parseLong(words[1])
                    && setting.max() >= Long.parseLong(words[2]));
  }

  private static List<String> read(String name, String yaml) {
    ConfigFile.Reading reading = ConfigFile.read(yaml, HOST);
    assertThat(reading.faults()).as(name).isEmpty();
    return Lines.values(name, reading.config());
  }
}
