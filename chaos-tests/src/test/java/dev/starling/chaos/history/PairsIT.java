package dev.starling.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.histories.script.PairScript;
import dev.starling.histories.script.ScriptFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stored scripts of {@code bin/soak --pairs}. The output has the story of a failed one. */
@Tag("endurance")
@Tag("alone")
@Tag("long")
class PairsIT {
  @Test
  void balancingIsNeverWorseThanOneOwner() {
    Path home = Needs.lab();
    Path evidence = home.resolve("chaos-tests/target/chaos");
    try (Pairs pairs = new Pairs(home, home.resolve("bin/starling"), evidence, PairsIT::say)) {
      assertThat(
              PairScript.select(home, ScriptFile.ALL).stream()
                  .map(pairs::run)
                  .map(PairOutcome::summary))
          .isNotEmpty()
          .allMatch(summary -> summary.startsWith("passed"));
    }
  }

  private static void say(String text) {
    System.out.println(text);
  }
}
