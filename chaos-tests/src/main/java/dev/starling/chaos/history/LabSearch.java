package dev.starling.chaos.history;

import dev.starling.chaos.netns.LabException;
import dev.starling.histories.script.History;
import dev.starling.histories.script.RandomHistory;
import dev.starling.histories.script.Script;
import dev.starling.histories.search.Search;
import dev.starling.histories.search.Subject;
import dev.starling.histories.search.Violation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The part {@code lab} of {@code bin/search}. */
public final class LabSearch implements Subject {
  private final Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
  private final Path evidence;

  private LabSearch(Path evidence) {
    this.evidence = evidence;
  }

  /** Takes the arguments of {@link Search#run}. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    System.exit(Search.run(new LabSearch(Path.of(arguments[3])), arguments));
  }

  @Override
  public Played draw(long seed) {
    History history = RandomHistory.of(seed, RandomHistory.SECONDS);
    Outcome outcome = perform(history);
    return new Played(Optional.of(Script.of(history)), violations(outcome), outcome.story());
  }

  @Override
  public List<Violation> play(Script script) {
    return violations(perform(script.history("shrunk", "--script FILE")));
  }

  private Outcome perform(History history) {
    try (Series series = new Series(home, home.resolve("bin/starling"), evidence, _ -> {})) {
      Outcome outcome = series.run(List.of(history), /* jobs= */ 1).getFirst();
      if (outcome.error().isPresent() && outcome.findings().isEmpty()) {
        throw new LabException(outcome.error().get());
      }
      return outcome;
    }
  }

  private static List<Violation> violations(Outcome outcome) {
    return outcome.findings().stream()
        .map(
            it -> new Violation(it.harm(), it.rule().words(), it.rule().words() + ": " + it.text()))
        .toList();
  }

  /** A second lab would make the speakers of the first late. */
  @Override
  public int jobs() {
    return 1;
  }

  @Override
  public Duration limit() {
    return Duration.ofMinutes(10);
  }
}
