package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Line;
import dev.starling.histories.script.Script;
import dev.starling.histories.script.ScriptFile;
import dev.starling.histories.script.Step;
import dev.starling.histories.search.Harm;
import dev.starling.histories.search.Violation;
import dev.starling.histories.seeds.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All features of hosts in one simulation, from real settings files to the verdict. {@link
 * MixedHistory} has the operations, and {@link MixedInvariants} the promises.
 */
class MixedSimTest {
  private static final MixedExcuses EXCUSES = new MixedExcuses();
  private static final Path HOME = Path.of("..");

  /** {@code -Dscript=NAME} or {@code -Dscript=FILE} selects one script. */
  private static final String CHOICE = System.getProperty("script", ScriptFile.ALL);

  @AfterAll
  static void printExcuses() {
    System.out.print("How often each excuse applied in the mixed simulation:\n" + EXCUSES);
  }

  @Test
  void thereIsOnePrimaryWhateverTheOperatorDoes() {
    assertThat(
            Histories.firstFailure(Seeds.share(10), seed -> new MixedHistory(seed, EXCUSES).run()))
        .isEmpty();
  }

  @Test
  void aFitPrimaryStaysThroughOverlappingFaults() {
    assertThat(
            Histories.firstFailure(
                Seeds.share(20), seed -> new MixedHistory(seed, EXCUSES).runDisturbances()))
        .isEmpty();
  }

  @Test
  void aFitPrimaryStaysBesideABusyHost() {
    assertThat(
            Histories.firstFailure(
                Seeds.share(20), seed -> new MixedHistory(seed, EXCUSES).runOnABusyHost()))
        .isEmpty();
  }

  @Test
  @Tag("exhaustive")
  void aFirewallReloadDuringASlowMergePromotesNoStandby() {
    String script =
        """
        hosts 4
        options shared-check
        prefer n4 n1
        web-failback 2s
        pace exact
        simulate failing-minor-check link-address one-service provider
        timing 623176046
        slow n2 for 17.065s
        wait 0.21s
        stop n1 for 4.4s
        wait 0.26s
        switch for 1.944s
        wait 3.14s
        firewall n3 for 0.428s
        wait 3s
        """;
    MixedPlayer player = MixedScripts.players(Script.parse("merge", script), EXCUSES).getFirst();
    player.run();
    String story = player.cluster.story();
    assertThat(story.substring(story.indexOf("== firewall")))
        .doesNotContain("runs onClaim", "suspects");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  @Tag("exhaustive")
  void aMergeThatOmitsALatePrimaryPromotesNoStandby(int timing) {
    String script = "hosts 3\npace exact\nsimulate one-service\ntiming " + timing;
    MixedPlayer player = MixedScripts.players(Script.parse("late", script), EXCUSES).getFirst();
    player.run(
        () -> {
          SimNode primary = Objects.requireNonNull(player.judge.primary()).node();
          String standby = timing % 2 == 0 ? Step.STANDBY : Step.LAST_STANDBY;
          player.play(new Line.Fault(Kind.PORT, standby, 3_000));
          player.play(new Line.Wait(3_001));
          player.play(new Line.Fault(Kind.STALL, primary.name, 1_000));
          player.cluster.groups.mergeOnly(
              player.cluster.nodes.stream().filter(it -> it != primary).toList());
        });
    String story = player.cluster.story();
    assertThat(story.substring(story.indexOf("== stall"))).doesNotContain("onClaim: failover");
  }

  @Test
  @Tag("exhaustive")
  void aFormerPrimaryThatMergesWithoutItsStalledSuccessorStaysDemoted() {
    String script =
        """
    hosts 3
    pace exact
    simulate one-service
    partition primary for 6s
    wait 5.8s
    stall primary for 1.5s
    """;
    assertThatNoException()
        .isThrownBy(() -> MixedScripts.check(Script.parse("omitted", script), EXCUSES));
  }

  @Test
  @Tag("exhaustive")
  void aPartitionedPrimaryIsDemotedSoonAfterItsSuccessorHasAnnounced() {
    String script =
        "hosts 3\npace exact\nsimulate one-service\npartition primary for 6s\nwait 6s\n";
    for (MixedPlayer player : MixedScripts.players(Script.parse("deaf", script), EXCUSES)) {
      player.run();
      List<Long> millis =
          player
              .cluster
              .story()
              .lines()
              .dropWhile(line -> !line.contains("== partition"))
              .filter(line -> line.contains(" runs on"))
              .map(line -> Long.valueOf(line.substring(0, line.indexOf(' '))))
              .toList();
      assertThat(millis).as("onClaim and onRelease").hasSize(2);
      assertThat(Math.floorMod(millis.getLast() - millis.getFirst(), 1_000_000)).isLessThan(300);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"primary", "standby"})
  @Tag("exhaustive")
  void aHostWithoutItsLinkReportsAFault(String host) {
    String script = "hosts 2\nsimulate one-service\ncable " + host + " for 9s\nwait 9s\n";
    MixedPlayer player = MixedScripts.players(Script.parse("cable", script), EXCUSES).getFirst();
    player.run();
    assertThat(player.cluster.story())
        .containsSubsequence("== cable", "as faulty: link-lost", "as standby: link-returned");
  }

  static List<ScriptFile> scripts() {
    return CHOICE.equals(ScriptFile.ALL)
        ? ScriptFile.select(HOME, CHOICE)
        : ScriptFile.select(HOME, CHOICE, ScriptFile.SHARED, ScriptFile.SIMULATED);
  }

  static List<ScriptFile> simulatedScripts() {
    return CHOICE.equals(ScriptFile.ALL)
        ? ScriptFile.select(HOME, CHOICE, ScriptFile.SIMULATED)
        : List.of();
  }

  @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
  @MethodSource("simulatedScripts")
  @Tag("exhaustive")
  void eachScriptForTheSimulationAloneHasItsExpectedResult(ScriptFile file) {
    eachScriptHasItsExpectedResult(file);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scripts")
  @Tag("script")
  void eachScriptHasItsExpectedResult(ScriptFile file) {
    try {
      MixedScripts.checkBothWays(file, EXCUSES);
    } catch (AssertionError e) {
      String name = CHOICE.equals(ScriptFile.ALL) ? file.name() : CHOICE;
      throw new AssertionError("replay with -Dscript=" + name + ": " + e.getMessage(), e);
    }
  }

  @Test
  @Tag("exhaustive")
  void thePrintedScriptRepeatsARandomHistoryExactly() {
    var history = new MixedHistory(1, new MixedExcuses());
    history.run();
    Script printed = Script.parse("printed", history.player.played().text());

    MixedPlayer again = MixedScripts.players(printed, new MixedExcuses()).getFirst();
    again.run();

    assertThat(again.cluster.story()).contains("== ").isEqualTo(history.player.cluster.story());
  }

  @Test
  void aFailurePrintsItsScript() {
    assertThatThrownBy(() -> check("power primary for 1s\ncheck\n"))
        .hasMessageContainingAll("at rest", "hosts 2\n", "timing 0\n\npower primary for 1s\ncheck");
  }

  @Test
  void anExpectedFailureMustOccurAndExcusesNoOther() {
    String expect = "expect simulation needless move: a cause\n";

    assertThatThrownBy(() -> check(expect)).hasMessageContaining("did not occur");
    assertThatThrownBy(() -> check(expect + "power primary for 1s\ncheck"))
        .hasMessageContainingAll("no expect line", "at rest");
  }

  @Test
  @Tag("exhaustive")
  void anExpectedFailurePassesIfItHeals() {
    String expect = "expect simulation at rest: a cause\n";

    assertThatNoException().isThrownBy(() -> check(expect + "power primary for 1s\ncheck"));
  }

  @Test
  @Tag("exhaustive")
  void aMildFindingHidesNoLaterSeriousOne() {
    MixedPlayer player = MixedScripts.players(script(""), new MixedExcuses()).getFirst();
    Runnable steps =
        () -> {
          player.play(new Line.Fault(Kind.POWER, Step.PRIMARY, 1_000));
          player.play(Line.Mark.CHECK);
          player.play(Line.Mark.REST);
          player.hosts.forEach(host -> host.promoted = true);
        };

    assertThatThrownBy(() -> player.run(steps)).hasMessageContaining("not healed: [at rest]");
    assertThat(player.judge.findings.all())
        .map(Violation::harm)
        .containsExactly(Harm.MILD, Harm.TWO_PRIMARIES, Harm.NOT_HEALED);
  }

  private static Script script(String lines) {
    return Script.parse("test", "hosts 2\nsimulate one-service\ntiming 0\n" + lines);
  }

  private static void check(String lines) {
    MixedScripts.check(script(lines), new MixedExcuses());
  }
}
