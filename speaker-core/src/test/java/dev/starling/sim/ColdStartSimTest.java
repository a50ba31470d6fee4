package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.Note;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** All speakers start, in no order, on a segment where another program may answer already. */
class ColdStartSimTest {
  private static final long MS = 1_000_000;
  private static final long MINUTE_NANOS = 60_000 * MS;

  @Test
  void nobodyEverAnswersButTheRightOwner() {
    assertThat(Histories.firstFailure(Seeds.share(10), ColdStartSimTest::start)).isEmpty();
  }

  private static void start(long seed) {
    var random = new SplittableRandom(seed);
    Map<ServiceIp, String> owners = new HashMap<>();
    AtomicReference<Cluster> made = new AtomicReference<>();
    Cluster cluster =
        new Cluster(2 + random.nextInt(8), random.nextLong(), () -> check(made.get(), owners));
    made.set(cluster);
    List<String> names = cluster.nodes.stream().map(node -> node.name).toList();
    cluster.ips.forEach(ip -> owners.put(ip, Rendezvous.order(ip, names).getFirst()));
    cluster.timing = SimNode.Timing.standard().withSettle(MINUTE_NANOS);
    List<String> moves = new ArrayList<>();
    cluster.afterStep =
        (_, effects) -> {
          for (Effect effect : effects) {
            if (effect instanceof Effect.Tell(Note.Failover(var flight))
                && !flight.from().isEmpty()) {
              moves.add(flight.from() + " to " + flight.to());
            }
          }
        };
    cluster.delayMaxNanos = random.nextLong(MS, 60 * MS);
    for (int index = 0; index < cluster.nodes.size(); index++) {
      int each = index;
      cluster.timeline.in(random.nextLong(3_000 * MS), () -> cluster.start(each));
    }
    cluster.runMillis(8_000);
    assertThat(moves).as("reported failovers").isEmpty();

    for (ServiceIp ip : cluster.ips) {
      assertThat(answering(cluster, ip)).as("%s", ip).containsExactly(owners.get(ip));
    }
  }

  private static void check(Cluster cluster, Map<ServiceIp, String> owners) {
    for (SimNode node : cluster.nodes) {
      for (ServiceIp ip : node.published()) {
        if (!node.name.equals(owners.get(ip)) && node.answers(ip, cluster.nowNanos())) {
          throw new AssertionError(node.name + " answers for " + ip + "\n" + cluster.story());
        }
      }
    }
  }

  private static List<String> answering(Cluster cluster, ServiceIp ip) {
    return cluster.nodes.stream()
        .filter(node -> node.answers(ip, cluster.nowNanos()))
        .map(node -> node.name)
        .toList();
  }
}
