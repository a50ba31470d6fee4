package dev.starling.chaos.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.kube.Helm;
import dev.starling.chaos.kube.Outcome;
import dev.starling.chaos.netns.Command;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Fault;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.SettingsFeatures;
import dev.starling.settings.config.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the chart's check of each setting with the speaker's parser. */
@Tag("packages")
@Tag("light")
@Tag("long")
final class ChartFormsIT {
  private static final String SAMPLES =
      """
      0|1|30|-1|70000|4200000000|1.5|'010'|'0x10'|'0o10'|'1_0'|'4.0'|'+3'|true|false|'Yes'|'OFF'|ture
      never|None|bind|external|Even|unique|log|''|null|[]|{}|[a]|{a: b}|a b
      500ms|' 1 Sec '|.5s|1m30s|1m 30s|PT1S|P1DT1H|PT0.5S|1000000µs|2d|9w|30sek|1M|s
      192.0.2.1|192.0.2.1/24|192.0.2.256|'2001:DB8::1'|'64:ff9b::192.0.2.1'|[192.0.2.1]
      '192.0.2.1, 2001:db8::1'""";

  private static final String WRONG_FORM =
      ".*(out of range|or months|has no unit|is not a (duration|boolean|whole number))";

  private static final String TEMPLATE =
      """
      {{- $table := .Files.Get "files/settings.yaml" | fromYaml }}
      {{- $cases := .Files.Get "cases.yaml" | fromYaml }}
      {{- range required "no cases" $cases.valid }}
        {{- include "starling.checkForm" (set . "table" $table) }}
      {{- end }}
      {{- range $cases.invalid }}
        {{- if include "starling.fits" (list $table (get $table.settings .key) .value) }}
          {{- fail (printf "The chart accepts %s." (toJson .)) }}
        {{- end }}
      {{- end }}
      """;

  @Test
  void theChartTakesWhatTheSpeakerTakesAndRefusesWrongForms(@TempDir Path folder)
      throws IOException {
    List<String> valid = new ArrayList<>();
    List<String> invalid = new ArrayList<>();
    for (Setting setting : SettingsFeatures.TABLE) {
      if (setting.key().matches("(peers|services).*")) {
        continue;
      }
      for (String value : SAMPLES.split("[|\n]", -1)) {
        List<String> problems = problemsOf(setting.key(), value);
        String entry = "{key: '%s', value: %s}".formatted(setting.key(), value);
        if (problems.isEmpty()) {
          valid.add(entry);
        } else if (problems.getFirst().matches(WRONG_FORM)) {
          invalid.add(entry);
        }
      }
    }
    assertThat(List.of(valid.size(), invalid.size())).allMatch(count -> count > 1_000);
    Path chart = folder.resolve("chart");
    Command.run(List.of("cp", "-r", Helm.CHART.toString(), chart.toString()));
    Files.writeString(chart.resolve("templates/cases.yaml"), TEMPLATE);
    Files.writeString(chart.resolve("cases.yaml"), "valid: " + valid + "\ninvalid: " + invalid);

    for (int major : List.of(3, 4)) {
      Outcome outcome = Helm.assume(major).template(chart, List.of());
      assertThat(outcome.isSuccess()).as(outcome.error()).isTrue();
    }
  }

  /** Leaves out the faults of the other settings, which the file lacks. */
  private static List<String> problemsOf(String key, String value) {
    String path = key.replace("[]", "");
    String file = value;
    for (String name : List.of(path.split("\\.", -1)).reversed()) {
      file = "{" + name + ": " + file + "}";
    }
    String other = key.equals("kubernetes.status") ? "events" : "status";
    file = "{kubernetes." + other + ": true, " + file.substring(1);
    file = file.replace("pools: {bgp:", "pools: {announce: bgp, bgp:");
    return ConfigFile.read(file, Surroundings.named("n1")).faults().stream()
        .filter(it -> it.path().replace("[0]", "").startsWith(path))
        .map(Fault::problem)
        .toList();
  }
}
