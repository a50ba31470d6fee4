package dev.starling.chaos.history;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.history.stage.SoakRound;
import dev.starling.chaos.history.stage.Stopwatch;
import dev.starling.histories.script.History;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/** Plays short random histories on the same speakers, and watches those for leaks. */
record Soak(Path home, int nodes, long seed, Path evidence, Consumer<String> say) {
  /** Runs until the time is over or a round fails. */
  SoakReport run(Duration time) {
    try (Lab lab = new Lab(LabSetup.of(nodes, home).withObserver())) {
      Thread hook = new Thread(lab::close, "interrupt");
      Runtime.getRuntime().addShutdownHook(hook);
      lab.startSpeakers();
      lab.awaitJoined();
      Steadiness.await(lab);
      SoakReport report = play(lab, time);
      Runtime.getRuntime().removeShutdownHook(hook);
      say.accept(report.text());
      return report;
    }
  }

  private SoakReport play(Lab lab, Duration time) {
    RandomRounds rounds = new RandomRounds(seed, nodes);
    SoakReport report = new SoakReport(seed, nodes, Vitals.of(lab));
    Stopwatch clock = new Stopwatch();
    while (clock.now() < time.toSeconds()) {
      History round = rounds.next();
      Performance.Result result;
      try (SoakRound cluster = new SoakRound(lab, round)) {
        result = new Performance(round, cluster).run();
      }
      say.accept(report.add(result, Vitals.of(lab), clock.now()));
      Outcome outcome = result.outcome();
      if (!outcome.passed()) {
        Path saved = Series.save(outcome, lab.files(), evidence.resolve(round.name()));
        say.accept(outcome.story() + Steadiness.describe(lab) + "\nThe logs are in " + saved);
        break;
      }
    }
    return report;
  }
}
