package dev.starling.speaker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.script.Line;
import dev.starling.chaos.history.script.Script;
import dev.starling.speaker.core.Event;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pair's standby returns, and its event loop stands still for 2.5 s during the merge. */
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
}
