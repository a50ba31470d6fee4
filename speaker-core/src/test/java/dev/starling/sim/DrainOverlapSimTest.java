package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.seeds.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** A drain whose acknowledgements are late. {@link Handovers} bounds the overlap of each IP. */
class DrainOverlapSimTest {
  @Test
  void aStalledSuccessorDoesNotProlongTheOverlapOfOtherIps() {
    drainAll((cluster, other) -> cluster.pause(other, 1_500));
  }

  @Test
  void aLostAcknowledgementDoesNotProlongTheOverlap() {
    drainAll((cluster, other) -> cluster.faults.block(other, 0));
  }

  /** The first node owns all IPs, and drains while {@code fault} hinders another. */
  private static void drainAll(BiConsumer<Cluster, Integer> fault) {
    int count = Seeds.share(100);
    assertThat(
            Histories.firstFailure(
                count, seed -> PlacedCluster.run(seed, 3, placed -> drain(placed, fault))))
        .isEmpty();
  }

  private static void drain(PlacedCluster placed, BiConsumer<Cluster, Integer> fault) {
    Cluster cluster = placed.cluster;
    cluster.stallNanos = 3_000_000_000L;
    placed.failback = Duration.ZERO;
    placed.together = false;
    placed.prefer.replaceAll(_ -> List.of(SimNode.nameOf(0)));
    placed.startAll();
    assertThat(placed.agreedOwners().values()).containsOnly(SimNode.nameOf(0));

    placed.strict = true;
    fault.accept(cluster, placed.random.nextInt(1, placed.size));
    cluster.drain(0, true);
    cluster.runMillis(1_200);
    cluster.faults.heal();
    cluster.runMillis(3_000);

    assertThat(placed.agreedOwners().values()).doesNotContain(SimNode.nameOf(0));
  }
}
