package dev.starling.chaos.history;

import dev.starling.chaos.history.judge.Finding;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.show.TextFile;
import dev.starling.histories.script.History;
import dev.starling.histories.script.RandomHistory;
import dev.starling.histories.script.ScriptException;
import dev.starling.histories.script.ScriptFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code bin/soak}: plays random and written histories. The script's help describes the options.
 */
@Command(
    name = "bin/soak",
    sortOptions = false,
    footer = {"", "Exit code: 0 all passed, 1 a history or the lab failed, 2 wrong options."})
public final class HistoryCommand implements Callable<Integer> {
  private static final int HISTORIES_LIMIT = 1_000;
  private static final int JOBS_LIMIT = 16;
  private static final int SECONDS_LIMIT = 600;

  @Option(names = "--histories", paramLabel = "N")
  private int count;

  @Option(names = "--script", paramLabel = "NAME|FILE")
  private List<String> scripts = new ArrayList<>();

  @Option(names = "--seed", paramLabel = "N")
  private long seed = RandomHistory.freshSeed();

  @Option(names = "--seconds", paramLabel = "N")
  private int seconds = RandomHistory.SECONDS;

  @Option(names = "--jobs", paramLabel = "N")
  private int jobs = 1;

  @Option(names = "--speaker", paramLabel = "PROGRAM")
  private @Nullable Path speaker;

  @Option(names = "--json", paramLabel = "FILE")
  private @Nullable Path json;

  @Option(names = "--evidence", paramLabel = "FOLDER")
  private @Nullable Path evidence;

  private final Path home;

  HistoryCommand(Path home) {
    this.home = home;
  }

  /** Runs the command; the exit code is the process's. */
  public static void main(String[] arguments) {
    Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
    System.exit(new CommandLine(new HistoryCommand(home)).execute(arguments));
  }

  @Override
  public Integer call() {
    Path launcher = speaker == null ? home.resolve("bin/starling") : speaker.toAbsolutePath();
    String mistake = mistake(launcher);
    if (mistake != null) {
      System.err.println(mistake + "; see bin/soak --help");
      return 2;
    }
    Path folder = evidence == null ? home.resolve("target/soak") : evidence;
    List<History> histories;
    try {
      histories = histories();
    } catch (ScriptException e) {
      System.err.println("bin/soak: " + e.getMessage());
      return 2;
    }
    if (count > 0) {
      System.out.println(
          "bin/soak --histories " + count + " --seed " + seed + " --seconds " + seconds);
    }

    try (Series series = new Series(home, launcher, folder, HistoryCommand::say)) {
      List<Outcome> outcomes = series.run(histories, jobs);
      long passed = outcomes.stream().filter(Outcome::passed).count();
      System.out.println(passed + " of " + outcomes.size() + " histories passed.");
      if (json != null) {
        TextFile.write(json, TextFile.json(tree(outcomes)));
      }
      return passed == outcomes.size() ? 0 : 1;
    } catch (LabException | CompletionException e) {
      System.err.println("bin/soak: " + e.getMessage());
      return 1;
    }
  }

  /** The scripted histories that were named, and then the random ones. */
  List<History> histories() {
    List<History> histories = new ArrayList<>();
    scripts.stream()
        .flatMap(choice -> ScriptFile.select(home, choice).stream())
        .distinct()
        .forEach(file -> histories.add(file.history()));
    for (int i = 0; i < count; i++) {
      histories.add(RandomHistory.of(seed + i, seconds));
    }
    return histories;
  }

  private @Nullable String mistake(Path launcher) {
    if (count < (scripts.isEmpty() ? 1 : 0) || count > HISTORIES_LIMIT) {
      return "give --histories, from 1 to " + HISTORIES_LIMIT + ", or --script";
    }
    if (jobs < 1 || jobs > JOBS_LIMIT || seconds < 1 || seconds > SECONDS_LIMIT) {
      return "--jobs is from 1 to " + JOBS_LIMIT + ", and --seconds from 1 to " + SECONDS_LIMIT;
    }
    return Files.isExecutable(launcher) && Files.isRegularFile(launcher)
        ? null
        : launcher + " is no program";
  }

  private static void say(String text) {
    System.out.println(text);
  }

  private static ObjectNode tree(List<Outcome> outcomes) {
    ObjectNode root = JsonNodeFactory.instance.objectNode();
    ArrayNode histories = root.putArray("histories");
    for (Outcome outcome : outcomes) {
      ArrayNode findings =
          histories
              .addObject()
              .put("name", outcome.history().name())
              .put("passed", outcome.passed())
              .put("error", outcome.error().orElse(null))
              .putArray("findings");
      for (Finding each : outcome.findings()) {
        findings
            .addObject()
            .put("rule", each.rule().words())
            .put("seconds", each.at())
            .put("text", each.text());
      }
    }
    return root;
  }
}
