package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Speakers that share too little CPU time, which each step and each message spends. */
@Tag("exhaustive")
class StarvedCrowdSimTest {
  private static final int SIZE = 16;

  /** As if three times as many speakers shared two cores. */
  private static final SimLoops.SharedCpu CPU = new SimLoops.SharedCpu(1, 8_000_000, 400_000);

  @ParameterizedTest
  @ValueSource(longs = {0, 500})
  void theOverloadOfAStartEndsByItself(long gapMillis) {
    var cluster = new Cluster(SIZE, gapMillis, () -> {});
    cluster.stallNanos = 3_000_000_000L;
    cluster.loops.cpu = CPU;
    for (int i = 0; i < SIZE; i++) {
      cluster.start(i);
      cluster.runMillis(gapMillis);
    }
    cluster.runMillis(20_000);
    long spentNanos = cluster.loops.spentNanos;
    List<ServiceIp> ips = cluster.ips;
    List<List<SimNode>> owners = ips.stream().map(ip -> answering(cluster, ip)).toList();
    cluster.runMillis(5_000);

    assertThat(cluster.loops.spentNanos - spentNanos).as("at rest").isLessThan(2_000_000_000L);
    assertThat(cluster.nodes).allMatch(node -> node.speaker.isSettled());
    assertThat(owners).allMatch(nodes -> nodes.size() == 1);
    assertThat(ips.stream().map(ip -> answering(cluster, ip))).isEqualTo(owners);
  }

  /** The cluster's invariants forbid a second owner of the unique IP at any time. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aUniqueIpHasOneOwnerThroughAPartitionOfStarvedSpeakers(long seed) {
    var large = new LargeCluster(12, seed);
    large.cluster.stallNanos = 3_000_000_000L;
    large.start();
    large.cluster.loops.cpu = new SimLoops.SharedCpu(1, 30_000_000, 400_000);
    SimNode owner = large.owner();

    large.cutOff(Set.of(owner.index));
    large.cluster.runMillis(30_000);

    assertThat(large.answering()).hasSize(1).doesNotContain(owner);
  }

  private static List<SimNode> answering(Cluster cluster, ServiceIp ip) {
    return cluster.nodes.stream().filter(node -> node.published().contains(ip)).toList();
  }
}
