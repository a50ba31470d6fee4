package dev.starling.chaos.history;

import dev.starling.chaos.history.judge.ExcuseTable;
import dev.starling.chaos.history.judge.Finding;
import dev.starling.chaos.history.judge.Judge;
import dev.starling.chaos.history.judge.Observations;
import dev.starling.chaos.history.stage.Cluster;
import dev.starling.chaos.history.stage.Stage;
import dev.starling.chaos.history.stage.Stopwatch;
import dev.starling.chaos.netns.LabException;
import dev.starling.histories.script.History;
import dev.starling.histories.script.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The course of one history: wait for calm, play the faults, wait for calm, and judge. */
final class Performance {
  /** The outcome, and what it rests on. */
  record Result(Outcome outcome, Observations seen, ExcuseTable excuses) {}

  private final History history;
  private final Cluster cluster;

  Performance(History history, Cluster cluster) {
    this.history = history;
    this.cluster = cluster;
  }

  Result run() {
    Stopwatch clock = new Stopwatch();
    Director director = new Director(cluster, clock);
    try {
      clock = cluster.awaitStart();
      director = new Director(cluster, clock);
      director.play(history.steps(), history.pace());
      Observations seen = cluster.awaitHealing(clock, director.episodes());
      Judge.Ruling ruling = Judge.rule(seen);
      return new Result(
          outcome(clock, seen, ruling.findings(), Optional.empty()), seen, ruling.excuses());
    } catch (LabException e) {
      Observations seen = cluster.observe(clock, director.episodes());
      Optional<String> error = Optional.of(String.valueOf(e.getMessage()));
      List<Finding> crashes =
          seen.crashes().stream()
              .map(it -> new Finding(Finding.Rule.CRASH, seen.end(), it))
              .toList();
      return new Result(outcome(clock, seen, crashes, error), seen, new ExcuseTable());
    }
  }

  private Outcome outcome(
      Stopwatch clock, Observations seen, List<Finding> findings, Optional<String> error) {
    String story =
        """
        To run it again: bin/soak %s
        %sThe settings of n1:
        %s
        Seconds since %s:
        %s
        %s"""
            .formatted(
                history.replay(),
                script(),
                settings().indent(2).stripTrailing(),
                clock.zero(),
                Story.timeline(seen, findings),
                error.map(text -> "Not played to its end: " + text + "\n").orElse(""));
    return new Outcome(history, findings, error, story);
  }

  /** A round of a soak has no script, because it runs in another lab and has further faults. */
  private String script() {
    return cluster instanceof Stage
        ? "To keep it, store this script in chaos-tests/histories/scripts:\n"
            + Script.of(history).text().indent(2)
        : "";
  }

  private String settings() {
    Path file = cluster.files().configuration("n1");
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new LabException("cannot read " + file, e);
    }
  }
}
