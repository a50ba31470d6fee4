package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.histories.seeds.Seeded;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A minor check fails on every node, and other checks fail on some. */
class CheckWeightSimTest {
  private static final int[] WEIGHTS = {15, 15, 75, ServiceHealth.FULL_WEIGHT};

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
