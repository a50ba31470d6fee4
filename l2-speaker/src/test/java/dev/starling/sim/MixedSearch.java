package dev.starling.sim;

import dev.starling.histories.script.Script;
import dev.starling.histories.search.Search;
import dev.starling.histories.search.Subject;
import dev.starling.histories.search.Violation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The part {@code mixed} of {@code bin/search}. */
final class MixedSearch implements Subject {
  public static void main(String[] arguments) throws IOException, InterruptedException {
    System.exit(Search.run(new MixedSearch(), arguments));
  }

  @Override
  public Played draw(long seed) {
    var history = new MixedHistory(seed, new MixedExcuses());
    // The lowest bit selects the provider, which each kind of history must meet.
    return played(
        history.player,
        switch (Math.floorMod(seed / 2, 4)) {
          case 0 -> history::runDisturbances;
          case 1 -> history::runOnABusyHost;
          default -> history::run;
        });
  }

  @Override
  public List<Violation> play(Script script) {
    MixedPlayer player = MixedScripts.players(script, new MixedExcuses()).getFirst();
    return played(player, player::run).found();
  }

  private static Played played(MixedPlayer player, Runnable run) {
    String story = "";
    try {
      run.run();
    } catch (MixedPlayer.Failure e) {
      story = String.valueOf(e.getMessage());
    }
    return new Played(Optional.of(player.played()), player.judge.findings.all(), story);
  }

  @Override
  public int jobs() {
    return Runtime.getRuntime().availableProcessors();
  }

  @Override
  public Duration limit() {
    return Duration.ofMinutes(2);
  }
}
