package dev.starling.speaker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.seeds.Seeded;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.placement.ServiceHealth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A minor check fails on every node, and other checks fail on some. */
class CheckWeightSimTest {
  private static final int[] WEIGHTS = {15, 15, 75, ServiceHealth.FULL_WEIGHT};
  private static final long CHECK_WEIGHTS_BIT = 1L << 13;

  @Seeded(10)
  void oneOfTheNodesWhoseFailuresWeighLeastIsTheOnlyOwner(long seed) {
    PlacedCluster.run(
        seed,
        2,
        placed -> {
          placed.cluster.fromFiles = true;
          placed.startAll();
          for (int round = 0; round < 6; round++) {
            List<String> lightest =
                failAll(placed.cluster, placed.random, "web", "lock").stream()
                    .map(SimNode::nameOf)
                    .toList();
            placed.cluster.ips.forEach(
                ip -> assertThat(placed.answering(ip)).hasSize(1).isSubsetOf(lightest));
          }
        });
  }

  @Test
  void theRouterUsesTheNodesWhoseFailuresWeighLeast() {
    RoutedCluster.simulate(
        100,
        2,
        4,
        routed -> {
          routed.startAll();
          for (int round = 0; round < 6; round++) {
            List<Integer> lightest = failAll(routed.cluster, routed.random, "web-bgp", "db-bgp");
            assertThat(routed.nextHops(RoutedCluster.WEB)).isEqualTo(lightest);
            assertThat(routed.nextHops(RoutedCluster.DB)).hasSize(1).isSubsetOf(lightest);
          }
        });
  }

  @Test
  void weightsCountOnlyWhileEveryMemberReadsThem() {
    var placed = new PlacedCluster(1, 3, 3);
    Cluster cluster = placed.cluster;
    cluster.fromFiles = true;
    placed.failback = Duration.ZERO;
    Collections.fill(placed.prefer, List.of("n1", "n2"));
    Arrays.fill(placed.health, ServiceHealth.DEMOTED);
    placed.start(0);
    placed.start(1);
    cluster.runMillis(5_000);
    fail(cluster, 1, 15, "web", "lock");
    cluster.runMillis(2_000);
    assertOwner(placed, "n2");

    placed.start(2);
    cluster.nodes.get(2).lacks = CHECK_WEIGHTS_BIT;
    cluster.runMillis(5_000);
    assertOwner(placed, "n1");

    cluster.kill(2);
    cluster.runMillis(3_000);
    assertOwner(placed, "n2");
  }

  private static void assertOwner(PlacedCluster placed, String node) {
    placed.cluster.ips.forEach(ip -> assertThat(placed.answering(ip)).containsExactly(node));
  }

  /** Gives each node a weight, and returns the nodes with the lowest. */
  private static List<Integer> failAll(
      Cluster cluster, SplittableRandom random, String... services) {
    TreeMap<Integer, List<Integer>> byWeight = new TreeMap<>();
    for (int index = 0; index < cluster.nodes.size(); index++) {
      int weight = WEIGHTS[random.nextInt(WEIGHTS.length)];
      byWeight.computeIfAbsent(weight, _ -> new ArrayList<>()).add(index);
      fail(cluster, index, weight, services);
      cluster.runMillis(random.nextInt(5));
    }
    cluster.runMillis(1_500);
    return byWeight.firstEntry().getValue();
  }

  private static void fail(Cluster cluster, int index, int weight, String... services) {
    for (String service : services) {
      cluster.step(
          cluster.nodes.get(index),
          new Event.HealthChanged(service, ServiceHealth.DEMOTED, weight, 0, 0));
    }
  }
}
