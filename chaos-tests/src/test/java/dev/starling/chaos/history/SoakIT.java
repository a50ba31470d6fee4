package dev.starling.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Half a minute of {@code bin/soak}; the seed is in every message, and -Dseed=N repeats it. */
@Tag("endurance")
@Tag("alone")
@Tag("long")
class SoakIT {
  private static final long SEED = 20_261_130;

  @Test
  void halfAMinuteOfFailuresLeavesOneOwnerAllTheTime() {
    long seed = Long.getLong("seed", SEED);
    StringBuilder story = new StringBuilder(String.format(Locale.ROOT, "seed %d", seed));
    Path home = Needs.lab();
    Path evidence = home.resolve("chaos-tests/target/chaos");
    Soak soak = new Soak(home, 5, seed, evidence, line -> story.append('\n').append(line));

    SoakReport report = soak.run(Duration.ofSeconds(30));

    assertThat(report.passed()).as("%s", story).isTrue();
    assertThat(report.tree().path("rounds").asInt()).as("%s", story).isPositive();
    assertThat(report.tree().findValues("residentKib")).hasSize(10).allMatch(it -> it.asLong() > 0);
  }
}
