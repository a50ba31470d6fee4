package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.pipeline.explain.WhatIf;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What {@code starling simulate} predicts is what the cluster then does. */
class WhatIfSimTest {
  @Test
  void thePredictedOwnersAreThoseAfterTheFailureOrTheDrain() {
    assertThat(
            Histories.firstFailure(
                Seeds.share(20), seed -> PlacedCluster.run(seed, 2, WhatIfSimTest::predictAndDo)))
        .isEmpty();
  }

  private static void predictAndDo(PlacedCluster placed) {
    Cluster cluster = placed.cluster;
    placed.startAll();
    for (int index = 0; index < placed.size; index++) {
      placed.setHealth(
          index,
          placed.oneOf(
              ServiceHealth.HEALTHY,
              ServiceHealth.HEALTHY,
              ServiceHealth.DEMOTED,
              ServiceHealth.EXCLUDED));
    }
    cluster.runMillis(PlacedCluster.DELAY.toMillis() + 1_000);
    Set<String> down =
        placed.someNodes().stream().limit(placed.size - 1).collect(Collectors.toSet());
    boolean drain = placed.random.nextBoolean();
    SimNode asked = cluster.nodes.get(placed.random.nextInt(placed.size));
    ElectionSnapshot snapshot = asked.speaker.snapshot(Long.MAX_VALUE, cluster.nowNanos()).get();
    WhatIf whatIf = new WhatIf(snapshot, down, drain);
    SortedMap<ServiceIp, String> predicted = new TreeMap<>();
    snapshot
        .outcome()
        .rankings()
        .forEach((ip, wanted) -> predicted.compute(ip, (_, _) -> whatIf.owner(wanted)));

    for (SimNode node : List.copyOf(cluster.nodes)) {
      if (down.contains(node.name) && drain) {
        cluster.drain(node.index, true);
      } else if (down.contains(node.name)) {
        cluster.kill(node.index);
      }
    }
    cluster.runMillis(4_000);

    assertThat(placed.agreedOwners())
        .as("without %s, drained: %s", down, drain)
        .isEqualTo(predicted);
  }
}
