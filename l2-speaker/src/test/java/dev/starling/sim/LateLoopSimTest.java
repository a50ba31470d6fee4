package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.histories.script.Line;
import dev.starling.histories.script.Script;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The primary's event loop stands still for 2.5 s, while its heartbeats stay on time. */
class LateLoopSimTest {
  /** The stop makes the standby the first choice of the hash. */
  private static Script script(int hosts, String fault) {
    String text =
        """
      hosts %s
      pace exact
      simulate one-service
      stop primary for 2s
      wait 10s
      %s standby for 5s
      wait 4.9s
      """
            .formatted(hosts, fault);
    return Script.parse("late loop", text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"power", "cable", "port", "stall", "partition"})
  void aReturningStandbyLeavesThePrimaryAlone(String fault) {
    for (int hosts = 2; hosts <= 4; hosts++) {
      Script script = script(hosts, fault);
      var player = new MixedPlayer(script, MixedSettings.BOTH, hosts, new MixedExcuses());
      player.run(
          () -> {
            script.lines().forEach(player::play);
            SimNode primary = Objects.requireNonNull(player.judge.primary()).node();
            player.cluster.loops.starve(primary, 2_500, 1);
            player.cluster.loops.post(primary, new Event.TimePassed());
            player.play(new Line.Wait(8_000));
          });
      String story = player.cluster.story();
      assertThat(story.substring(story.indexOf("each step of"))).doesNotContain("runs onClaim");
    }
  }
}
