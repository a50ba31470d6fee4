package dev.starling.speaker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.seeds.Seeds;
import dev.starling.election.ServiceIp;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

/** Whole speakers with {@code detection.hostProbe}. */
class HostProbeSimTest {
  private static final long MS = 1_000_000;
  private static final int SEEDS = Seeds.share(100);

  @Test
  void theGuaranteesHoldInEveryHistory() {
    assertThat(
            Histories.firstFailure(
                Seeds.share(10), seed -> Scenarios.run(seed, cluster -> vary(cluster, seed))))
        .isEmpty();
  }

  /** Mostly all nodes have the setting. Some histories have a firewall that begins at any time. */
  private static void vary(Cluster cluster, long seed) {
    var random = new SplittableRandom(~seed);
    int size = cluster.nodes.size();
    int without = random.nextInt(6 * size);
    cluster.kernels.hasSetting = index -> index != without;
    if (random.nextInt(4) == 0) {
      int filtering = random.nextInt(size);
      cluster.timeline.in(
          random.nextLong(6_000 * MS), () -> cluster.kernels.filtering.add(filtering));
    }
  }

  @Test
  void anIpLeavesADeadHostEarlyAndAUniqueIpWaitsForTheLease() {
    run(
        _ -> true,
        cluster -> {
          ServiceIp ip = cluster.ips.getFirst();
          SimNode dead = ownerOf(cluster, ip);
          cluster.faults.cut(dead.index);
          dead.alive = false;
          assertThat(millisToMove(cluster, ip, dead)).isLessThan(95);
        });
    run(
        _ -> true,
        cluster -> {
          SimNode unplugged = ownerOf(cluster, cluster.uniqueIp);
          cluster.faults.cut(unplugged.index);
          assertThat(millisToMove(cluster, cluster.uniqueIp, unplugged)).isBetween(200L, 300L);
          assertThat(cluster.kernels.convicted()).isOne();
        });
  }

  @Test
  void anOwnerWhoseCableReturnsAtOnceGetsItsIpsBack() {
    run(
        _ -> true,
        cluster -> {
          SimNode owner = ownerOf(cluster, cluster.uniqueIp);
          cluster.faults.cut(owner.index);
          while (cluster.kernels.convicted() == 0 && owner.hasPermit(cluster.nowNanos())) {
            cluster.runMillis(1);
          }
          cluster.faults.heal();
          cluster.runMillis(3_000);
          assertThat(cluster.kernels.convicted()).isOne();
          new Invariants(cluster).checkPeace();
        });
  }

  @Test
  void aPausedOwnerIsNotEvictedEarly() {
    run(
        _ -> true,
        cluster -> {
          ServiceIp ip = cluster.ips.getFirst();
          SimNode owner = ownerOf(cluster, ip);
          cluster.pause(owner.index, 1_000);
          assertThat(millisToMove(cluster, ip, owner)).isBetween(145L, 215L);
          assertThat(cluster.kernels.convicted()).isZero();
        });
  }

  @Test
  void aMemberWithoutTheSettingKeepsTheTimeoutForAll() {
    run(
        index -> index != 1,
        cluster -> {
          ServiceIp ip = cluster.ips.getFirst();
          SimNode owner = ownerOf(cluster, ip);
          cluster.faults.cut(owner.index);
          assertThat(millisToMove(cluster, ip, owner)).isBetween(145L, 215L);
          assertThat(cluster.kernels.convicted()).isZero();
        });
  }

  private static void run(IntPredicate hasSetting, Consumer<Cluster> test) {
    assertThat(Histories.firstFailure(SEEDS, seed -> test.accept(steady(hasSetting, seed))))
        .isEmpty();
  }

  /** Three to five speakers, whose invariants are checked after each event. */
  private static Cluster steady(IntPredicate hasSetting, long seed) {
    Invariants[] invariants = new Invariants[1];
    Cluster cluster = new Cluster(3 + (int) (seed % 3), seed, () -> invariants[0].check());
    cluster.kernels.hasSetting = hasSetting;
    invariants[0] = new Invariants(cluster);
    invariants[0].grace(60 * MS);
    invariants[0].moment(4 * MS, 4 * MS);
    for (int i = 0; i < cluster.nodes.size(); i++) {
      cluster.start(i);
    }
    cluster.runMillis(3_500 + seed % 50);
    invariants[0].checkPeace();
    return cluster;
  }

  private static SimNode ownerOf(Cluster cluster, ServiceIp ip) {
    return cluster.nodes.stream()
        .filter(node -> node.answers(ip, cluster.nowNanos()))
        .findFirst()
        .orElseThrow();
  }

  private static long millisToMove(Cluster cluster, ServiceIp ip, SimNode from) {
    long millis = 0;
    while (millis < 1_000
        && cluster.nodes.stream()
            .noneMatch(node -> node != from && node.answers(ip, cluster.nowNanos()))) {
      cluster.runMillis(1);
      millis++;
    }
    return millis;
  }
}
