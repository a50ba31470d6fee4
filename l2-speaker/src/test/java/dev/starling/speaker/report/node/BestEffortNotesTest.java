package dev.starling.speaker.report.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.config.Variables;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BestEffortNotesTest {
  private static final String DEFAULT = "connections,ping";

  @ParameterizedTest
  @CsvSource({
    "connections_ebpf, false, true",
    "connections_no_dup, false, true",
    "connections_peer_unable, false, true",
    "dead_pods_not_avoided, false, true",
    "ping_not_answered, false, true",
    "connections_no_dup, true, false",
    "connections_table_full, false, false",
    "dead_pods_avoided, false, false",
    "gateway_rules_refused, false, false",
    "peer_silent, false, false"
  })
  void onlyTheObstacleOfAFeatureThatNobodyAskedForIsANote(
      String cause, boolean needed, boolean note) {
    var problem = new Problem(cause, "", "", "");
    SpeakerSettings asked = settings("connections: {drain: 1m}, kubernetes: {ping: true}", DEFAULT);

    assertThat(BestEffortNotes.isNote(problem, settings("kubernetes: {}", DEFAULT), needed))
        .isEqualTo(note);
    assertThat(BestEffortNotes.isNote(problem, asked, needed)).isFalse();
  }

  @Test
  void anOptOutIsANoteOfWhatIsLost() {
    SpeakerSettings without = settings("kubernetes: {}", "");

    assertThat(BestEffortNotes.ofOptOut(settings("kubernetes: {}", DEFAULT))).isEmpty();
    assertThat(BestEffortNotes.ofOptOut(without))
        .singleElement()
        .matches(it -> BestEffortNotes.isNote(it, without, false))
        .matches(it -> it.message().contains("dead node's Pods"));
  }

  private static SpeakerSettings settings(String keys, String bestEffort) {
    return Objects.requireNonNull(
        ConfigFile.read(
                ("{keyFile: key, " + keys + "}").getBytes(UTF_8),
                new Surroundings("n1", "192.0.2.11", "starling-system"),
                null,
                new Variables(Map.of(Variables.BEST_EFFORT, bestEffort)))
            .config());
  }
}
