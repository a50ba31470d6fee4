package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.histories.script.Line;
import dev.starling.histories.script.Script;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The event loop of a pair's standby stands still during a merge, or while its port fails. */
class LateStandbySimTest {
  /** The stop gives the IPs to the host that loses a tie between the sides of a merge. */
  private static Script script(String fault) {
    String text =
        """
        hosts 2
        pace exact
        simulate one-service
        stop n2 for 2s
        wait 10s
        %s n2 for 5s
        wait 5.02s
        """
            .formatted(fault);
    return Script.parse("late standby", text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cable", "port", "stall"})
  void thePrimaryKeepsItsIps(String fault) {
    Script script = script(fault);
    for (int timing = 0; timing < 4; timing++) {
      var player = new MixedPlayer(script, MixedSettings.BOTH, timing, new MixedExcuses());
      player.run(() -> mergeLate(player, script));
    }
  }

  private static void mergeLate(MixedPlayer player, Script script) {
    script.lines().forEach(player::play);
    SimNode primary = player.hosts.getFirst().node();
    SimNode standby = player.hosts.getLast().node();
    assertThat(Objects.requireNonNull(primary.view).members()).hasSize(1);
    player.cluster.loops.starve(standby, 2_500, 1);
    player.cluster.loops.post(standby, new Event.TimePassed());
    for (long millis = 0; millis < 5_000; millis += MixedPlayer.TICK_MILLIS) {
      player.play(new Line.Wait(MixedPlayer.TICK_MILLIS));
      assertThat(primary.published()).contains(player.cluster.ips.getFirst());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {300, 600, 1_000, 2_500})
  void aReplyThatWaitedForTheLoopPromotesNoStandbyWithADeadPort(long millis) {
    losePortAfterAReply(
        player -> {
          SimNode standby = player.hosts.getLast().node();
          player.cluster.loops.starve(standby, millis, 1);
          player.cluster.loops.post(standby, new Event.TimePassed());
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {300, 600, 1_000, 2_500})
  void aReplyThatWaitedThroughAPausePromotesNoStandbyWithADeadPort(long millis) {
    losePortAfterAReply(player -> player.cluster.pause(1, millis));
  }

  /** Delays n2 just after it has probed its witness. Its port fails once the reply is in. */
  private static void losePortAfterAReply(Consumer<MixedPlayer> delay) {
    String settings = "hosts 2\nprefer n1 n2\npace exact\nsimulate one-service\n";
    Script script = Script.parse("dead port", settings + "port n2 for 6s\nwait 5.9s\n");
    for (int timing = 0; timing < 4; timing++) {
      var player = new MixedPlayer(script, MixedSettings.BOTH, timing, new MixedExcuses());
      player.run(
          () -> {
            awaitWitnessProbe(player, () -> delay.accept(player));
            assertThat(player.hosts.getFirst().promoted).isTrue();
            int from = player.cluster.story().length();
            script.lines().forEach(player::play);
            assertThat(player.cluster.story().substring(from)).doesNotContain("runs onClaim");
          });
    }
  }

  private static void awaitWitnessProbe(MixedPlayer player, Runnable action) {
    Cluster cluster = player.cluster;
    var probed = new AtomicBoolean();
    cluster.afterStep =
        cluster.afterStep.andThen(
            (node, effects) -> {
              if (node.index == 1
                  && effects.stream().anyMatch(it -> it instanceof Effect.ProbeLink)
                  && !probed.getAndSet(true)) {
                cluster.timeline.in(0, action);
              }
            });
    for (int millis = 0; millis < 2_000 && !probed.get(); millis++) {
      player.play(new Line.Wait(1));
    }
    assertThat(probed).isTrue();
    player.play(new Line.Wait(10));
  }
}
