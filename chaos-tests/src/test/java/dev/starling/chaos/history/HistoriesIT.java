package dev.starling.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.histories.script.History;
import dev.starling.histories.script.ScriptFile;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The histories of {@code bin/soak}. The output has the story of a failed one. */
@Tag("endurance")
@Tag("alone")
@Tag("long")
class HistoriesIT {
  /** With {@code -Dshard=K/N} it plays every Nth script, from the Kth on. */
  @Test
  void theStoredScriptsPass() {
    Shard shard = Shard.parse(System.getProperty("shard", "1/1"));

    assertAllPass(shard.of(scripts().toList()));
  }

  private static Stream<History> scripts() {
    return ScriptFile.select(Needs.home(), ScriptFile.ALL).stream().map(ScriptFile::history);
  }

  private static void say(String text) {
    System.out.println(text);
  }

  private static void assertAllPass(List<History> histories) {
    Path home = Needs.lab();
    Path evidence = home.resolve("chaos-tests/target/chaos");
    try (Series series =
        new Series(home, home.resolve("bin/starling"), evidence, HistoriesIT::say)) {
      List<Outcome> outcomes = series.run(histories, /* jobs= */ 1);

      assertThat(outcomes).isNotEmpty().hasSameSizeAs(histories);
      assertThat(outcomes.stream().filter(each -> !each.passed()).map(Outcome::summary))
          .as("failed histories; their stories and logs are in %s", evidence)
          .isEmpty();
    }
  }
}
