package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Overlapping faults that cost more than the manual states, and heal by themselves. Each test
 * expects its finding, so a change that removes the finding must delete the test.
 */
class KnownFindingsSimTest {
  private static final long MS = 1_000_000;
  private static final long STALL_GRACE_MILLIS = 3_000;

  /** For 0.1 s a client may get either host's MAC address, and then lose its new connection. */
  @Test
  void bothOfAPairAnswerAfterEachWasDeafInTurn() {
    Cluster cluster = start(2, 1677550534073107136L, 3 * MS);
    cluster.duplication = 0.1;
    cluster.faults.deafen(0);
    cluster.runMillis(344);
    cluster.faults.heal();
    cluster.runMillis(109);
    cluster.faults.deafen(1);
    cluster.runMillis(410);
    cluster.faults.heal();

    assertThat(millisWith(cluster, cluster.ips.getFirst(), owners -> owners > 1))
        .isBetween(80L, 200L);
    new Invariants(cluster).checkPeace();
  }

  /** For about 1 s a client may get either host's MAC address, and then lose its connection. */
  @Test
  void twoNodesAnswerWhenAPartitionHealsAfterADrainOnTheSideWithoutAQuorum() {
    Cluster cluster = start(5, 8227544649823928558L, 1_500_000);
    ServiceIp ip = cluster.ips.get(1);
    assertThat(ownerOf(cluster, ip)).isEqualTo(4);
    IntStream.range(0, 3).forEach(node -> cluster.faults.place(node, 1));
    cluster.runMillis(814);
    cluster.drain(4, true);
    cluster.runMillis(341);
    cluster.faults.heal();

    assertThat(millisWith(cluster, ip, owners -> owners > 1)).isBetween(200L, 1_200L);
    new Invariants(cluster).checkOneOwner();
  }

  /** The seed selects the IPs, the MAC addresses and the delays, but no step. */
  private static Cluster start(int size, long seed, long delayMaxNanos) {
    var cluster = new Cluster(size, seed, () -> {});
    cluster.delayMaxNanos = delayMaxNanos;
    cluster.stallNanos = STALL_GRACE_MILLIS * MS;
    if (size > 5) {
      cluster.timing = SimNode.Timing.watchedBy(size - 1);
    }
    cluster.afterStep =
        (_, _) -> assertThat(cluster.handovers.answering(cluster.uniqueIp)).hasSizeLessThan(2);
    IntStream.range(0, size).forEach(cluster::start);
    cluster.runMillis(3_500);
    new Invariants(cluster).checkPeace();
    return cluster;
  }

  private static int ownerOf(Cluster cluster, ServiceIp ip) {
    return cluster.handovers.answering(ip).getFirst().index;
  }

  /** Runs for ten seconds, and returns how long the number of answering nodes matched. */
  private static long millisWith(Cluster cluster, ServiceIp ip, IntPredicate owners) {
    long millis = 0;
    for (int i = 0; i < 10_000; i++) {
      cluster.runMillis(1);
      millis += owners.test(cluster.handovers.answering(ip).size()) ? 1 : 0;
    }
    return millis;
  }
}
