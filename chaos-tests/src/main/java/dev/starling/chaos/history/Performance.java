package dev.starling.chaos.history;

import dev.starling.chaos.history.judge.ExcuseTable;
import dev.starling.chaos.history.judge.Finding;
import dev.starling.chaos.history.judge.Judge;
import dev.starling.chaos.history.judge.Observations;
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
  /** The outcome, and the excuses that the judge has applied. */
  record Result(Outcome outcome, ExcuseTable excuses) {}

  private final History history;
  private final Stage stage;

  Performance(History history, Stage stage) {
    this.history = history;
    this.stage = stage;
  }

  Result run() {
    Stopwatch clock = new Stopwatch();
    Director director = new Director(stage, clock);
    try {
      clock = stage.awaitStart();
      director = new Director(stage, clock);
      director.play(history.steps(), history.pace());
      Observations seen = stage.awaitHealing(clock, director.episodes());
      Judge.Ruling ruling = Judge.rule(seen);
      return new Result(
          outcome(clock, seen, ruling.findings(), Optional.empty()), ruling.excuses());
    } catch (LabException e) {
      Observations seen = stage.observe(clock, director.episodes());
      Optional<String> error = Optional.of(String.valueOf(e.getMessage()));
      List<Finding> crashes =
          seen.crashes().stream()
              .map(it -> new Finding(Finding.Rule.CRASH, seen.end(), it))
              .toList();
      return new Result(outcome(clock, seen, crashes, error), new ExcuseTable());
    }
  }

  private Outcome outcome(
      Stopwatch clock, Observations seen, List<Finding> findings, Optional<String> error) {
    String story =
        """
        To run it again: bin/soak %s
        To keep it, store this script in chaos-tests/histories/scripts:
        %sThe settings of n1:
        %s
        Seconds since %s:
        %s
        %s"""
            .formatted(
                history.replay(),
                Script.of(history).text().indent(2),
                settings().indent(2).stripTrailing(),
                clock.zero(),
                Story.timeline(seen, findings),
                error.map(text -> "Not played to its end: " + text + "\n").orElse(""));
    return new Outcome(history, findings, error, story);
  }

  private String settings() {
    Path file = stage.files().configuration("n1");
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new LabException("cannot read " + file, e);
    }
  }
}
