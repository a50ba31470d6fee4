package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.script.Script;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The host of a database loses its own address for a while, as under a network manager. */
class LostAddressSimTest {
  @ParameterizedTest
  @CsvSource({"2, false", "3, false", "2, true", "3, true"})
  void aShortLossRunsNoCommandAndALongerOneMovesTheDatabaseOnce(int hosts, boolean separate) {
    IntStream.concat(
            // After 1,616 ms, the primary hears of the merge just before the standby claims.
            IntStream.of(80, 300, 800, 1_616, 2_500, 6_000),
            IntStream.iterate(950, it -> it < 1_700, it -> it + 31))
        .forEach(millis -> lose(hosts, separate, millis));
  }

  private static void lose(int hosts, boolean separate, int millis) {
    String script =
        "hosts " + hosts + "\noptions no-damping\nprefer n1 n2\npace exact\nsimulate one-service\n";
    var player =
        new MixedPlayer(
            Script.parse("address", script), MixedSettings.BOTH, millis, new MixedExcuses());
    Cluster cluster = player.cluster;
    cluster.network.separate = separate;
    player.hosts.forEach(MixedHost::save);
    player.run(() -> cluster.runMillis(4_000));
    MixedHost primary = player.hosts.stream().filter(it -> it.promoted).findAny().orElseThrow();
    player.hosts.forEach(it -> it.promotions = 0);
    cluster.network.address(primary.index, false);
    cluster.runMillis(millis);
    cluster.network.address(primary.index, true);
    cluster.runMillis(6_000);
    Supplier<String> story = () -> millis + " ms\n" + cluster.story();
    assertThat(player.hosts).as(story).filteredOn(it -> it.promoted).hasSize(1);
    assertThat(player.hosts.stream().mapToInt(it -> it.promotions).sum())
        .as(story)
        .isEqualTo(primary.promoted ? 0 : 1);
    if (millis < 900 || millis > 2_000) {
      assertThat(primary.promoted).as(story).isEqualTo(millis < 900);
    }
  }
}
