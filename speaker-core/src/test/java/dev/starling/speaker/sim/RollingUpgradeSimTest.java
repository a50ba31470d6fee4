package dev.starling.speaker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.seeds.Seeds;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.speaker.core.wire.Capability;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Speakers are replaced at random by builds with and without capabilities, on a lossy network. */
class RollingUpgradeSimTest {
  @Test
  void aCapabilityIsActiveExactlyWhileEveryMemberHasIt() {
    assertThat(Histories.firstFailure(Seeds.share(40), RollingUpgradeSimTest::run)).isEmpty();
  }

  private static void run(long seed) {
    var random = new SplittableRandom(seed);
    int size = random.nextInt(2, 6);
    Cluster[] holder = new Cluster[1];
    var cluster =
        new Cluster(size, random.nextLong(), () -> neverActiveBesideALegacyMember(holder[0]));
    holder[0] = cluster;
    for (int i = 0; i < size; i++) {
      start(cluster, i, random.nextBoolean());
    }
    for (int round = 0; round < 4; round++) {
      cluster.loss = random.nextDouble(0.05);
      int index = random.nextInt(size);
      if (random.nextBoolean()) {
        cluster.terminate(index);
        cluster.runMillis(1_500);
      }
      cluster.kill(index);
      cluster.runMillis(random.nextInt(400));
      start(cluster, index, random.nextInt(4) == 0);
      cluster.runMillis(1_000);
      cluster.loss = 0;
      cluster.runMillis(4_000);

      new Invariants(cluster).checkPeace();
      List<String> legacy = cluster.nodes.stream().filter(n -> n.legacy).map(n -> n.name).toList();
      for (SimNode node : cluster.nodes) {
        if (!node.legacy) {
          assertThat(support(node).waitingFor()).containsExactlyInAnyOrderElementsOf(legacy);
        }
      }
    }
  }

  private static void start(Cluster cluster, int index, boolean legacy) {
    cluster.start(index);
    cluster.nodes.get(index).legacy = legacy;
  }

  private static void neverActiveBesideALegacyMember(Cluster cluster) {
    for (SimNode node : cluster.nodes) {
      View view = node.speakersView;
      if (view != null && node.alive && !node.legacy && support(node).isActive()) {
        for (MemberId member : view.members()) {
          if (Objects.requireNonNull(cluster.node(member)).legacy) {
            throw new AssertionError(node.name + " uses a capability that " + member + " lacks");
          }
        }
      }
    }
  }

  private static Capability.Support support(SimNode node) {
    return node.speaker.capabilities().getFirst();
  }
}
