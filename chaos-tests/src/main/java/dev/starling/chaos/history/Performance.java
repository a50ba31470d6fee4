package dev.starling.chaos.history;

import dev.starling.chaos.history.judge.Calm;
import dev.starling.chaos.history.judge.Episode;
import dev.starling.chaos.history.judge.Finding;
import dev.starling.chaos.history.judge.Judge;
import dev.starling.chaos.history.judge.Move;
import dev.starling.chaos.history.judge.Observations;
import dev.starling.chaos.history.script.History;
import dev.starling.chaos.history.script.Service;
import dev.starling.chaos.history.stage.Stage;
import dev.starling.chaos.history.stage.Stopwatch;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The course of one history: wait for calm, play the faults, wait for calm, and judge. */
final class Performance {
  private static final Duration START_LIMIT = Duration.ofSeconds(90);
  private static final Duration HEAL_LIMIT = Duration.ofSeconds(25);
  private static final long LOOK_MILLIS = 500;

  /** Longer than a {@code failback} of 3 s and the delay of a rebalancing. */
  private static final double QUIET_SECONDS = 4;

  private final History history;
  private final Stage stage;

  Performance(History history, Stage stage) {
    this.history = history;
    this.stage = stage;
  }

  Outcome run() {
    Stopwatch clock = new Stopwatch();
    Director director = new Director(stage, clock);
    try {
      awaitStart();
      clock = new Stopwatch();
      director = new Director(stage, clock);
      stage.keepConnecting();
      Patience.pause(LOOK_MILLIS);
      director.play(history.steps());
      Observations seen = awaitHealing(clock, director.episodes());
      return outcome(clock, seen, Judge.findings(seen), Optional.empty());
    } catch (LabException e) {
      Observations seen = stage.observe(clock, director.episodes(), Map.of());
      return outcome(clock, seen, List.of(), Optional.of(String.valueOf(e.getMessage())));
    }
  }

  /** The speakers start one after the other, so IPs still move when the first ones serve. */
  private void awaitStart() {
    Patience.await("warm speakers", START_LIMIT, stage::isWarm, () -> stage.verdicts().toString());
    Stopwatch clock = new Stopwatch();
    while (true) {
      Observations seen = look(clock, List.of());
      Optional<String> flaw = Calm.flaw(seen);
      if (flaw.isEmpty() && seen.end() - lastMove(seen) >= QUIET_SECONDS) {
        return;
      }
      if (seen.end() > START_LIMIT.toSeconds()) {
        throw new LabException("no calm before the first fault: " + flaw.orElse("IPs keep moving"));
      }
    }
  }

  /** The first calm observations after a quiet time, or the last ones within the limit. */
  private Observations awaitHealing(Stopwatch clock, List<Episode> episodes) {
    Patience.pause(Math.round(QUIET_SECONDS * 1_000) - LOOK_MILLIS);
    double deadline = clock.now() + HEAL_LIMIT.toSeconds();
    Observations seen;
    do {
      seen = look(clock, episodes);
    } while (Calm.flaw(seen).isPresent() && seen.end() < deadline);
    return seen;
  }

  private Observations look(Stopwatch clock, List<Episode> episodes) {
    Patience.pause(LOOK_MILLIS);
    return stage.observe(clock, episodes, stage.verdicts());
  }

  private static double lastMove(Observations seen) {
    return Service.allIps().stream()
        .flatMap(ip -> Move.of(seen, ip).stream())
        .mapToDouble(Move::at)
        .max()
        .orElse(0);
  }

  private Outcome outcome(
      Stopwatch clock, Observations seen, List<Finding> findings, Optional<String> error) {
    String story =
        """
        To run it again: bin/soak %s
        The settings of n1:
        %s
        Seconds since %s:
        %s
        %s"""
            .formatted(
                history.replay(),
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
