package dev.starling.histories.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.script.Script;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("timed")
class SearchTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final String CALM = "hosts 2\nstall n1 for 1s\n";

  private final List<String> output = new ArrayList<>();
  private final CompletableFuture<String> stuck = new CompletableFuture<>();

  /** A cable costs a short outage, and a power cut gives two primaries. */
  private record Fake(LongFunction<String> scripts, Duration limit) implements Subject {
    @Override
    public Played draw(long seed) {
      Script script = Script.parse("drawn", scripts.apply(seed));
      return new Played(Optional.of(script), play(script), "a story");
    }

    @Override
    public List<Violation> play(Script script) {
      return List.of(
              new Violation(Harm.MILD, "cable", "an outage"),
              new Violation(Harm.TWO_PRIMARIES, "power", "two primaries"))
          .stream()
          .filter(it -> script.text().contains(it.rule()))
          .toList();
    }

    @Override
    public int jobs() {
      return 1;
    }
  }

  @AfterEach
  void endStuckHistories() {
    stuck.complete(CALM);
  }

  private int search(Path folder, Fake fake) throws IOException, InterruptedException {
    return new Search("part", fake, Duration.ofSeconds(2), folder, output::add).from(5);
  }

  @Test
  void aSeriousFindingFailsAndIsShrunk(@TempDir Path folder)
      throws IOException, InterruptedException {
    String bad = CALM + "cable n1 for 1s\npower n2 for 1s\n";

    assertThat(search(folder, new Fake(seed -> seed == 6 ? bad : CALM, LONG)))
        .isEqualTo(Search.FAILED);
    assertThat(folder.resolve("part-6.story")).hasContent("a story");
    assertThat(folder.resolve("part-6.txt"))
        .hasContent("# SERIOUS: two primaries\nhosts 2\n\npower n2 for 1s\n");
  }

  @Test
  void aMildFindingPassesAndTheDeadlineCutsAHistoryOff(@TempDir Path folder)
      throws IOException, InterruptedException {
    var fake = new Fake(seed -> seed == 5 ? CALM + "cable n1 for 1s" : stuck.join(), LONG);

    assertThat(search(folder, fake)).isEqualTo(Search.PASSED);
    assertThat(String.join("\n", output))
        .contains("as far as the time allowed", "1 histories, 0 serious and 1 mild");
  }

  @Test
  void aHistoryThatHangsIsSerious(@TempDir Path folder) throws IOException, InterruptedException {
    assertThat(search(folder, new Fake(_ -> stuck.join(), Duration.ofMillis(10))))
        .isEqualTo(Search.FAILED);
    assertThat(output.getFirst()).contains("seed 5, SERIOUS: the history did not end");
  }

  @Test
  void aSearchThatPlaysNothingDoesNotPass(@TempDir Path folder)
      throws IOException, InterruptedException {
    assertThat(search(folder, new Fake(_ -> "no script", LONG))).isEqualTo(Search.BROKEN);
    assertThat(output.getFirst()).contains("seed 5 could not be played");
  }
}
