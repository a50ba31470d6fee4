package dev.starling.chaos.history;

import dev.starling.chaos.history.judge.ExcuseTable;
import dev.starling.chaos.history.stage.HostSettings;
import dev.starling.chaos.history.stage.Stage;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Remains;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.histories.script.History;
import dev.starling.histories.script.Setup.Option;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Runs histories, each in a network of its own. One at a time in a JVM; leaves nothing behind. */
public final class Series implements AutoCloseable {
  private final String prefix = "stl" + ProcessHandle.current().pid();
  private final AtomicInteger started = new AtomicInteger();
  private final Path launcher;
  private final Path evidence;
  private final Consumer<String> say;
  private final Remains remains;
  private final ExcuseTable excuses = new ExcuseTable();

  /**
   * Prepares a series.
   *
   * @param home the project's folder
   * @param launcher the {@code bin/starling} of the build to judge
   * @param evidence gets a folder with the story and the logs of each history that has a finding
   * @param say is told each result, the story of each failed history, and the excuses
   */
  public Series(Path home, Path launcher, Path evidence, Consumer<String> say) {
    this.launcher = launcher;
    this.evidence = evidence;
    this.say = say;
    this.remains = Remains.of(home, prefix);
  }

  /** Runs the histories, {@code jobs} at a time, and returns their outcomes in the same order. */
  public List<Outcome> run(List<History> histories, int jobs) {
    boolean knowsDamping =
        histories.stream().noneMatch(each -> each.setup().has(Option.NO_DAMPING))
            || HostSettings.knowsDamping(launcher, newFolder());
    boolean knowsBalance =
        histories.stream().noneMatch(each -> each.setup().has(Option.WEB_BALANCED))
            || HostSettings.knowsBalance(launcher, newFolder());
    try (ExecutorService pool = Executors.newFixedThreadPool(jobs)) {
      List<CompletableFuture<Outcome>> running =
          histories.stream()
              .map(each -> knowsDamping ? each : each.with(each.setup().without(Option.NO_DAMPING)))
              .map(
                  each ->
                      knowsBalance ? each : each.with(each.setup().without(Option.WEB_BALANCED)))
              .map(each -> CompletableFuture.supplyAsync(() -> run(each), pool))
              .toList();
      List<Outcome> outcomes = running.stream().map(CompletableFuture::join).toList();
      say.accept(excuses.toString());
      return outcomes;
    }
  }

  @Override
  public void close() {
    remains.close();
  }

  private Outcome run(History history) {
    Path folder = newFolder();
    try (Stage stage =
        new Stage(history.setup(), prefix + "-" + folder.getFileName(), folder, launcher)) {
      Performance.Result result = new Performance(history, stage).run();
      excuses.addAll(result.excuses());
      Outcome outcome = result.outcome();
      String report = outcome.summary();
      if (!outcome.passed() || !outcome.findings().isEmpty()) {
        Path saved = save(outcome, stage.files(), evidence.resolve("history-" + history.name()));
        report +=
            (outcome.passed() ? "" : "\n" + outcome.story()) + "  (story and logs: " + saved + ")";
      }
      say.accept(report);
      return outcome;
    }
  }

  private Path newFolder() {
    Path folder = remains.folder().resolve("h" + started.incrementAndGet());
    try {
      return Files.createDirectory(folder);
    } catch (IOException e) {
      throw new LabException("cannot make " + folder, e);
    }
  }

  /** Writes the story and the logs into {@code folder}, and returns it. */
  private static Path save(Outcome outcome, SpeakerFiles files, Path folder) {
    try {
      Files.createDirectories(folder);
      Files.writeString(folder.resolve("story"), outcome.summary() + "\n" + outcome.story());
      for (String host : outcome.history().setup().hosts()) {
        Files.copy(
            files.log(host), folder.resolve(host + ".log"), StandardCopyOption.REPLACE_EXISTING);
      }
      return folder;
    } catch (IOException e) {
      throw new LabException("cannot save the logs in " + folder, e);
    }
  }
}
