package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.script.Line;
import dev.starling.histories.script.Script;
import dev.starling.histories.seeds.Seeds;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The primary's speaker restarts on a busy host, and its event loop is seconds behind. */
class StarvedStartSimTest {
  @Test
  void thePrimaryKeepsItsIps() {
    assertThat(Histories.firstFailure(Seeds.share(25), StarvedStartSimTest::run)).isEmpty();
  }

  /** The database has commands, and so gets no service probes. */
  private static void addProbedService(MixedPlayer player) {
    String primary = Objects.requireNonNull(player.judge.primary()).name;
    for (MixedHost host : player.hosts) {
      host.extraSettings = ", checks: [{tcp: 80}], prefer: [%s]".formatted(primary);
      host.toggleExtraIp();
      host.setSick(false);
    }
    player.play(new Line.Wait(5_000));
  }

  private static void run(long seed) {
    var random = new SplittableRandom(seed);
    String text =
        """
        hosts %s
        options shared-check %s
        web-failback %s
        simulate one-service
        %s primary for 0.5s
        wait 15s
        """
            .formatted(
                random.nextInt(2, 5),
                List.of("", "even-spread", "web-drains", "web-balanced").get(random.nextInt(4)),
                random.nextBoolean() ? "0s" : "never",
                random.nextBoolean() ? "crash" : "restart");
    Script script = Script.parse("starved start", text);
    var player = new MixedPlayer(script, MixedSettings.BOTH, seed, new MixedExcuses());
    player.run(() -> restart(player, script, random));
  }

  private static void restart(MixedPlayer player, Script script, SplittableRandom random) {
    Cluster cluster = player.cluster;
    if (!player.settings.even()) {
      addProbedService(player);
    }
    List<MixedHost> standbys = player.hosts.stream().filter(it -> !it.promoted).toList();
    cluster.links.openNanos = random.nextLong(5_000_000_000L);
    cluster.loops.onStart =
        node -> cluster.loops.starve(node, random.nextLong(20, 400), random.nextLong(3_000, 8_000));
    cluster.afterStep =
        cluster.afterStep.andThen(
            (_, _) -> {
              for (MixedHost host : standbys) {
                if (host.promoted || cluster.addresses.has(host.index, MixedSettings.EXTRA)) {
                  throw new AssertionError("needless move to " + host);
                }
              }
            });
    script.lines().forEach(player::play);
  }
}
