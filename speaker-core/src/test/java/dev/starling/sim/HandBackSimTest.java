package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The preferred node n1 returns while it is slow, or cannot hear its peers. */
class HandBackSimTest {
  @Test
  void aFailbackWaitsWhileTheNodeHearsNoPeer() {
    simulate(
        3,
        PlacedCluster.DELAY,
        placed -> {
          fail(placed);
          placed.setHealth(0, ServiceHealth.HEALTHY);
          placed.cluster.runMillis(placed.random.nextLong(6_000, 7_500));
          deafen(placed);
          expectGiven(placed.cluster, 1, 2_500);
          placed.cluster.faults.heal();
          placed.cluster.runMillis(1_500);
          expectGiven(placed.cluster, 0, 100);
        });
  }

  @Test
  void aDampedFailbackWaitsToo() {
    simulate(
        3,
        Duration.ZERO,
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.nodes.forEach(node -> cluster.step(node, new Event.DampingConfigured(true)));
          for (int failures = 0; failures < 2; failures++) {
            fail(placed);
            placed.setHealth(0, ServiceHealth.HEALTHY);
            cluster.runMillis(placed.random.nextLong(3_000, 4_500));
          }
          deafen(placed);
          expectGiven(cluster, 1, 2_500);
          cluster.faults.heal();
          cluster.runMillis(6_500);
          expectGiven(cluster, 0, 100);
        });
  }

  @Test
  void soDoesARecoveryWithoutAFailbackTime() {
    simulate(
        3,
        Duration.ZERO,
        placed -> {
          fail(placed);
          deafen(placed);
          placed.cluster.runMillis(placed.random.nextLong(300, 800));
          placed.setHealth(0, ServiceHealth.HEALTHY);
          expectGiven(placed.cluster, 1, 1_800);
          placed.cluster.faults.heal();
          placed.cluster.runMillis(1_500);
          expectGiven(placed.cluster, 0, 100);
        });
  }

  @Test
  void aReplacedOwnerDoesNotResumeBecauseItsProbesAreLost() {
    simulate(
        2,
        Preference.NEVER,
        placed -> {
          Cluster cluster = placed.cluster;
          SimNode old = cluster.nodes.getFirst();
          cluster.pause(0, 3_300);
          cluster.runMillis(3_290);
          cluster.faults.part(0, 1);
          for (int ms = 0; ms < 3_000 && sizeOfView(old) > 1; ms++) {
            cluster.runMillis(1);
          }
          // The witness's reply is the last frame before the switch pauses.
          cluster.faults.cut(0);
          cluster.faults.cut(1);
          cluster.step(old, new Event.WitnessHeard(SimNode.LINK));
          for (int ms = 0; ms < 600; ms++) {
            cluster.runMillis(1);
            assertThat(placed.answering(cluster.ips.getFirst())).doesNotContain("n1");
          }
          cluster.faults.heal();
          cluster.runMillis(3_000);
          expectGiven(cluster, 1, 100);
        });
  }

  @Test
  void theProxyAnswersUntilTheRestartedSpeakerDoes() {
    simulate(
        4,
        Duration.ZERO,
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.step(cluster.nodes.getFirst(), new Event.RestartRequested());
          cluster.runMillis(1_000);
          cluster.loops.slowHosts.put(0, 60L);
          placed.start(0);
          expectGiven(cluster, 0, 4_000);
          // No proxy is left that could hide a failure.
          cluster.kill(0);
          assertThat(cluster.segment.given(cluster.ips.getFirst())).isEmpty();
        });
  }

  private static int sizeOfView(SimNode node) {
    return Objects.requireNonNull(node.view).members().size();
  }

  private static void fail(PlacedCluster placed) {
    placed.setHealth(0, ServiceHealth.DEMOTED);
    placed.cluster.runMillis(2_000);
  }

  private static void deafen(PlacedCluster placed) {
    for (int peer = 1; peer < placed.size; peer++) {
      placed.cluster.faults.block(peer, 0);
    }
  }

  private static void expectGiven(Cluster cluster, int node, long millis) {
    ServiceIp ip = cluster.ips.getFirst();
    for (long passed = 0; passed < millis; passed += 5) {
      cluster.runMillis(5);
      assertThat(cluster.segment.given(ip))
          .as("answers after %s ms", passed)
          .containsExactly(cluster.segment.macOf(node));
    }
  }

  private static void simulate(int sizeMax, Duration failback, Consumer<PlacedCluster> history) {
    Consumer<PlacedCluster> start =
        placed -> {
          placed.failback = failback;
          Collections.fill(placed.prefer, List.of("n1", "n2"));
          placed.cluster.fromFiles = true;
          placed.cluster.configuration.unique = false;
          placed.cluster.stallNanos = 3_000_000_000L;
          placed.cluster.graceNanos = 30_000_000_000L;
          placed.startAll();
          placed.cluster.runMillis(PlacedCluster.DELAY.toMillis());
        };
    assertThat(
            Histories.firstFailure(
                Seeds.share(40),
                seed -> PlacedCluster.run(seed, 2, sizeMax, start.andThen(history))))
        .isEmpty();
  }
}
