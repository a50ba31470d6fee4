package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.histories.script.Line;
import dev.starling.histories.script.Script;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.speaker.report.why.WhySamples;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.why.Explanation;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A neighbour's reply lets a lone host serve, but not promote a database or move a route. */
class NoRouterSimTest {
  private static final String SETTINGS =
      """
      hosts %s
      options even-spread web-balanced
      prefer n1 n2
      pace exact
      simulate one-service provider %s
      """;

  /** With BGP, the session counts as a link that works without a witness. */
  @ParameterizedTest
  @CsvSource({"2, ''", "2, bgp", "3, ''"})
  void theLastHostServesOnlyWhatNeedsNoProof(int hosts, String feature) {
    String steps = "router for 12s\npower n1 for 14s\n" + (hosts > 2 ? "power n3 for 14s\n" : "");
    play(SETTINGS.formatted(hosts, feature) + steps, NoRouterSimTest::expectPlainServices);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "bgp"})
  void aStandbyWithGuestsAndADeadUplinkIsNotPromoted(String feature) {
    play(
        SETTINGS.formatted(2, feature) + "port n2 for 12s\n",
        player -> {
          player.cluster.network.guests.set(1);
          expectPlainServices(player);
        });
  }

  @Test
  void theToolsNameTheSilentWitnessAndTheNeighbour() {
    play(
        SETTINGS.formatted(2, "") + "router for 12s\npower n1 for 14s\n",
        player -> {
          player.play(new Line.Wait(11_000));
          MixedHost last = player.hosts.get(1);
          Diagnosis diagnosis = last.node().speaker.diagnosis();
          NodeStatus status =
              new StatusAssembler(last.report().election().status())
                  .diagnosis(diagnosis)
                  .problems(diagnosis.problems())
                  .build();
          assertThat(status.links()).extracting(NodeStatus.Link::reaches).contains("neighbour");
          assertThat(status.links()).extracting(NodeStatus.Link::reaches).doesNotContain("peer");
          assertThat(status.witnessed()).isFalse();

          String ip = MixedSettings.OTHERS.getFirst().text();
          Explanation why = WhySamples.why(status, MixedSettings.OTHERS.getFirst());
          assertThat(String.join(" ", why.ips().getFirst().sentences()))
              .startsWith("n2 answers ARP for " + ip)
              .containsPattern("n2: Neither a peer nor the witness [\\d.]+ .*weaker evidence")
              .doesNotContain("n1 still serves");
          assertThat(why.ips().getFirst().remedies()).anyMatch(it -> it.contains("the router"));
        });
  }

  private static void expectPlainServices(MixedPlayer player) {
    player.play(new Line.Wait(11_000));
    MixedHost last = player.hosts.get(1);
    assertThat(last.node().published()).containsAll(MixedSettings.OTHERS);
    assertThat(Objects.requireNonNull(last.node().speaker.owners()).byIp())
        .doesNotContainKeys(MixedProvider.IP, player.cluster.ips.getFirst());
    assertThat(last.promotions).isZero();
  }

  private static void play(String text, Consumer<MixedPlayer> then) {
    Script script = Script.parse("no router", text);
    for (int timing = 0; timing < 2; timing++) {
      var player = new MixedPlayer(script, MixedSettings.BOTH, timing, new MixedExcuses());
      player.run(
          () -> {
            script.lines().forEach(player::play);
            then.accept(player);
          });
    }
  }
}
