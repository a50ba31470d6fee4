package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.histories.script.Expected;
import dev.starling.histories.script.Script;
import dev.starling.histories.script.ScriptFile;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Simulation;
import dev.starling.histories.script.Simulation.Feature;
import dev.starling.histories.search.Violation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Runs a stored script in the simulation, and compares the result with its {@code expect} lines.
 */
final class MixedScripts {
  /** With {@code -Dtimings=N} each script runs with N timings, from its own on. */
  private static final int TIMINGS = Integer.getInteger("timings", 1);

  private MixedScripts() {}

  /** Runs a stored script with a plain IP and with a primary, and compares its transcripts. */
  static void checkBothWays(ScriptFile file, MixedExcuses excuses) {
    Script script = file.script();
    Map<String, Transcript> runs = new TreeMap<>(check(script, excuses));
    if (script.simulation().has(Feature.ONE_SERVICE)) {
      Simulation other = script.simulation().toggled(Feature.PROMOTES);
      runs.putAll(
          check(
              new Script(script.setup(), script.pace(), other, script.expected(), script.lines()),
              excuses));
    }
    if (file.isStored()) {
      new TranscriptFile(file.path()).check(runs);
    }
  }

  /** Runs a script as it is written, and returns the transcripts of its first timing. */
  static Map<String, Transcript> check(Script script, MixedExcuses excuses) {
    Map<String, Transcript> runs = new TreeMap<>();
    List<MixedPlayer> players = players(script, excuses);
    Set<Expected> missing = new HashSet<>();
    players.forEach(player -> missing.addAll(expectedOf(script, player)));
    for (MixedPlayer player : players) {
      List<Expected> expected = expectedOf(script, player);
      try {
        player.run();
      } catch (MixedPlayer.Failure e) {
        for (Violation found : player.judge.findings.all()) {
          Expected known =
              expected.stream()
                  .filter(it -> covers(it, found))
                  .findFirst()
                  .orElseThrow(() -> expected.isEmpty() ? e : unexpected(found, e));
          missing.remove(known);
          excuses.count("expected failure", known.finding() + ": " + known.cause());
        }
      }
      runs.putIfAbsent(player.settings.promotes() ? "primary" : "plain IP", player.transcript());
    }
    assertThat(missing)
        .as("expected failures that did not occur; if one is fixed, remove its line")
        .isEmpty();
    return runs;
  }

  private static List<Expected> expectedOf(Script script, MixedPlayer player) {
    return script.expectedIn(
        player.settings.promotes() ? Expected.Place.PRIMARY : Expected.Place.SIMULATION);
  }

  private static AssertionError unexpected(Violation found, AssertionError failure) {
    String why = found.harm().isSerious() ? "may cover the serious" : "begins like the";
    return new AssertionError(
        "no expect line %s finding '%s'\n%s".formatted(why, found.text(), failure.getMessage()),
        failure);
  }

  private static boolean covers(Expected expected, Violation found) {
    return !found.harm().isSerious()
        && found.text().replaceFirst("^\\[", "").startsWith(expected.finding());
  }

  static List<MixedPlayer> players(Script script, MixedExcuses excuses) {
    Stream<Set<Service>> runs =
        script.simulation().has(Feature.ONE_SERVICE)
            ? Stream.of(MixedSettings.BOTH)
            : Stream.of(Set.of(Service.DB), Set.of(Service.WEB));
    return runs.flatMap(services -> players(script, services, excuses)).toList();
  }

  /**
   * The timing also selects the IPs, and so the hash's first choices. Those must stay as in the lab
   * or as with the script's own timing, or each fault would strike a host in another role.
   */
  private static Stream<MixedPlayer> players(
      Script script, Set<Service> services, MixedExcuses excuses) {
    Service first = services.contains(Service.DB) ? Service.DB : Service.WEB;
    long own = script.simulation().timing().orElse(0);
    List<String> ranking =
        services.equals(MixedSettings.BOTH) && script.simulation().timing().isPresent()
            ? new MixedPlayer(script, services, own, excuses).ranking()
            : Rendezvous.order(ServiceIp.of(first.ips().getFirst()), script.setup().hosts());
    int places = Math.min(3, ranking.size());
    return LongStream.iterate(own, timing -> timing + 1)
        .mapToObj(timing -> new MixedPlayer(script, services, timing, excuses))
        .filter(player -> player.ranking().subList(0, places).equals(ranking.subList(0, places)))
        .limit(TIMINGS);
  }
}
