package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.Silence;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A service IP becomes the address of the gateway, and each node learns that at its own time. */
class ReservedAddressSimTest {
  private static final long MS = 1_000_000;

  @Test
  void noNodeServesOrReportsAReservedIpAndItComesBackWhenItIsFree() {
    assertThat(Histories.firstFailure(Seeds.share(40), ReservedAddressSimTest::run)).isEmpty();
  }

  private static void run(long seed) {
    var random = new SplittableRandom(seed);
    int size = random.nextInt(2, 6);
    var cluster = new Cluster(size, random.nextLong(), () -> {});
    cluster.links.delayMaxNanos = random.nextLong(1, 2_000) * MS;
    for (int i = 0; i < size; i++) {
      cluster.start(i);
    }
    ServiceIp gateway = cluster.ips.get(random.nextInt(cluster.ips.size()));
    cluster.runMillis(random.nextInt(4_000));

    cluster.nodes.forEach(
        node -> reserve(cluster, node, random, Map.of(gateway, Silence.IP_OF_GATEWAY)));
    cluster.runMillis(4_000);
    requireUnserved(cluster, gateway);

    int victim = random.nextInt(size);
    cluster.kill(victim);
    cluster.runMillis(2_000);
    requireUnserved(cluster, gateway);

    cluster.start(victim);
    cluster.nodes.forEach(node -> reserve(cluster, node, random, Map.of()));
    cluster.runMillis(6_000);
    new Invariants(cluster).checkPeace();
  }

  private static void reserve(
      Cluster cluster, SimNode node, SplittableRandom random, Map<ServiceIp, Silence> addresses) {
    var event = new Event.AddressesReserved(new TreeMap<>(addresses));
    cluster.timeline.in(random.nextLong(500 * MS), () -> cluster.step(node, event));
  }

  private static void requireUnserved(Cluster cluster, ServiceIp ip) {
    for (SimNode node : cluster.nodes) {
      assertThat(node.published()).as(node.name).doesNotContain(ip);
      assertThat(Objects.requireNonNull(node.speaker.owners()).byIp())
          .doesNotContainEntry(ip, node.name);
    }
  }
}
