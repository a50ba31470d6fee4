package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.seeds.Seeds;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random histories that aim at the owner of a unique IP where few members observe it. */
class UniqueAttackSimTest {
  private static final int HISTORIES = Seeds.scaled(3);

  @Test
  void neverDoTwoAnswer() {
    assertThat(Histories.firstFailure(HISTORIES, UniqueAttackSimTest::run)).isEmpty();
  }

  @Test
  @Tag("long")
  void neverDoTwoAnswerInManyHistories() {
    assertThat(Histories.firstFailure(1_000, seed -> run(HISTORIES + seed))).isEmpty();
  }

  @Test
  void aFormerOwnerWaitsForTheOwnerThatItsMergeLeavesOut() {
    assertThat(Histories.firstFailure(Seeds.share(10), UniqueAttackSimTest::mergeInPart)).isEmpty();
  }

  private static void mergeInPart(long seed) {
    var random = new SplittableRandom(seed);
    var cluster = new Cluster(random.nextInt(3, 8), seed, () -> {});
    Supplier<List<SimNode>> owners =
        () ->
            cluster.nodes.stream()
                .filter(it -> it.answers(cluster.uniqueIp, cluster.nowNanos()))
                .toList();
    cluster.startTogether();
    cluster.runMillis(4_000);
    int former = owners.get().getFirst().index;
    if (random.nextBoolean()) {
      cluster.faults.part(former, 1);
    } else {
      cluster.pause(former, 3_000);
    }
    cluster.runMillis(3_001);
    cluster.faults.heal();
    SimNode owner = owners.get().getFirst();
    cluster.groups.mergeOnly(cluster.nodes.stream().filter(it -> it != owner).toList());
    for (int millis = 0; millis < 3_000; millis++) {
      cluster.runMillis(1);
      assertThat(owners.get()).as(cluster::story).hasSizeLessThan(2);
    }
    assertThat(owners.get()).hasSize(1);
  }

  private static void run(long seed) {
    var large = new LargeCluster(new SplittableRandom(~seed).nextInt(6, 15), seed);
    large.cluster.consecutiveViews = large.random.nextInt(4) > 0;
    large.cluster.delayMaxNanos = large.random.nextLong(500_000, 4_000_000);
    large.cluster.graceNanos = large.random.nextInt(3) == 0 ? 3_000_000_000L : 0;
    large.play(UniqueAttackSimTest::attack);
  }

  private static void attack(LargeCluster large) {
    Cluster cluster = large.cluster;
    large.start();
    cluster.loss = large.random.nextInt(4) == 0 ? 0.05 : 0;
    for (int i = large.random.nextInt(1, 4); i > 0; i--) {
      if (cluster.graceNanos > 0 && large.random.nextBoolean()) {
        large.answering().forEach(large::restart);
        cluster.runMillis(large.random.nextInt(100, 600));
      }
      List<SimNode> owners = large.holders().isEmpty() ? large.answering() : large.holders();
      SimNode target =
          owners.isEmpty()
              ? cluster.nodes.get(large.random.nextInt(large.size))
              : owners.getFirst();
      boolean before = large.random.nextBoolean();
      if (before) {
        changeView(large, target);
      }
      partition(large, target);
      if (!before) {
        cluster.runMillis(large.random.nextInt(600));
        changeView(large, target);
      }
      cluster.runMillis(large.random.nextInt(200, 3_500));
      if (large.random.nextBoolean()) {
        cluster.say("heal");
        cluster.faults.heal();
        cluster.resumeViews();
        cluster.runMillis(large.random.nextInt(600));
      }
    }
    recover(large);
  }

  private static void partition(LargeCluster large, SimNode target) {
    Cluster cluster = large.cluster;
    Set<Integer> island = large.island(target, large.random.nextInt(large.size / 2 + 2));
    if (large.random.nextBoolean()) {
      cluster.keepingViews.addAll(island);
    }
    int kind = large.random.nextInt(6);
    cluster.say("partition " + kind + " " + island.stream().map(SimNode::nameOf).toList());
    switch (kind) {
      case 0 -> large.across(island, cluster.faults::block);
      case 1 -> large.across(island, (inside, outside) -> cluster.faults.block(outside, inside));
      case 2 -> bridge(large, island);
      case 3 -> {
        // A quorum of the observers is on the other side, and reports the owner.
        large.observersOf(target).stream().limit(3).forEach(island::remove);
        bridge(large, island);
      }
      default -> large.cutOff(island);
    }
  }

  /** Cuts the island off, but for one or two nodes that reach both sides. */
  private static void bridge(LargeCluster large, Set<Integer> island) {
    List<Integer> both = large.random.ints(2, 0, large.size).boxed().toList();
    large.cluster.say("bridged by " + both.stream().map(SimNode::nameOf).toList());
    large.across(
        island,
        (inside, outside) -> {
          if (!both.contains(inside) && !both.contains(outside)) {
            large.cluster.faults.breakPath(inside, outside);
          }
        });
  }

  private static void changeView(LargeCluster large, SimNode target) {
    Cluster cluster = large.cluster;
    int index = large.random.nextInt(large.size);
    SimNode node = cluster.nodes.get(index);
    if (!node.alive) {
      large.cluster.start(index);
    } else {
      switch (large.random.nextInt(8)) {
        case 0 -> cluster.kill(index);
        case 1 -> cluster.pause(index, large.random.nextLong(100, 2_500));
        case 2 -> cluster.pause(target.index, large.random.nextLong(50, 2_500));
        case 3 -> large.replace(index);
        case 4 -> cluster.terminate(index);
        case 5 -> cluster.evictEarly(target);
        case 6 -> {
          if (cluster.graceNanos > 0) {
            large.restart(node);
          }
        }
        default -> {}
      }
    }
    cluster.runMillis(
        large.random.nextInt(3) == 0 ? large.random.nextInt(300) : large.random.nextInt(8));
  }

  private static void recover(LargeCluster large) {
    Cluster cluster = large.cluster;
    cluster.say("recover");
    cluster.loss = 0;
    cluster.faults.heal();
    cluster.resumeViews();
    cluster.runMillis(2_500);
    for (SimNode node : List.copyOf(cluster.nodes)) {
      if (!node.alive) {
        cluster.start(node.index);
      }
    }
    cluster.runMillis(3_000);
    new Invariants(cluster).checkPeace();
  }
}
