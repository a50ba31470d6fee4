package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Two speakers of one view do not hear each other, and the others hear both: by a rule of a
 * firewall, an old address in one file, or clocks that differ.
 */
class StrangersSimTest {
  @Test
  void anIpHasOneOwnerThoughOneOfThemComesBackUnheardByTheOther() {
    assertThat(Histories.firstFailure(Seeds.share(20), StrangersSimTest::comeBack)).isEmpty();
  }

  @Test
  void whatOneOfThemGivesUpTheOtherTakesAndGivesBack() {
    assertThat(Histories.firstFailure(Seeds.share(20), StrangersSimTest::giveUp)).isEmpty();
  }

  @Test
  void aMemberThatTheCoordinatorDoesNotReachTakesOverFromADeadOne() {
    assertThat(Histories.firstFailure(Seeds.share(20), StrangersSimTest::missView)).isEmpty();
  }

  private static void missView(long seed) {
    var random = new SplittableRandom(seed);
    var cluster = new Cluster(5, random.nextLong(), () -> {});
    cluster.startTogether();
    cluster.runMillis(4_000);
    int cut = random.nextInt(1, 5);
    cluster.faults.estrange(0, cut);
    cluster.runMillis(random.nextInt(1_000));
    cluster.kill(1 + cut % 4);
    cluster.runMillis(1_500);
    List<String> alive = cluster.nodes.stream().filter(n -> n.alive).map(n -> n.name).toList();
    for (ServiceIp ip : cluster.ips) {
      assertThat(answering(cluster, ip))
          .as("%s%n%s", ip, cluster.story())
          .containsExactly(Rendezvous.order(ip, alive).getFirst());
    }
  }

  private static void giveUp(long seed) {
    var random = new SplittableRandom(seed);
    Cluster cluster = settled(random);
    int size = cluster.nodes.size();
    int giver = random.nextInt(size);
    cluster.faults.estrange(giver, (giver + 1) % size);
    boolean drains = random.nextBoolean();
    for (boolean away : new boolean[] {true, false}) {
      if (drains) {
        cluster.drain(giver, away);
      } else {
        cluster.link(cluster.nodes.get(giver), !away);
      }
      cluster.runMillis(300);
      List<String> candidates =
          cluster.nodes.stream().filter(n -> !away || n.index != giver).map(n -> n.name).toList();
      for (ServiceIp ip : cluster.ips) {
        assertThat(answering(cluster, ip))
            .as("%s%n%s", ip, cluster.story())
            .containsExactly(Rendezvous.order(ip, candidates).getFirst());
      }
    }
  }

  private static void comeBack(long seed) {
    var random = new SplittableRandom(seed);
    Cluster cluster = settled(random);
    int size = cluster.nodes.size();
    int restarted = random.nextInt(size);
    cluster.kill(restarted);
    cluster.runMillis(random.nextLong(500, 3000));
    cluster.faults.estrange(restarted, (restarted + 1) % size);
    cluster.start(restarted);
    cluster.runMillis(5000);
    for (int i = 0; i < 20; i++) {
      cluster.runMillis(100);
      for (ServiceIp ip : cluster.ips) {
        int fewest = ip.equals(cluster.uniqueIp) ? 0 : 1;
        assertThat(answering(cluster, ip))
            .as("%s%n%s", ip, cluster.story())
            .hasSizeBetween(fewest, 1);
      }
    }
  }

  private static Cluster settled(SplittableRandom random) {
    int size = random.nextInt(3, 7);
    var cluster = new Cluster(size, random.nextLong(), () -> {});
    for (int i = 0; i < size; i++) {
      cluster.start(i);
    }
    cluster.runMillis(4500);
    return cluster;
  }

  private static List<String> answering(Cluster cluster, ServiceIp ip) {
    return cluster.nodes.stream()
        .filter(node -> node.answers(ip, cluster.nowNanos()))
        .map(node -> node.name)
        .toList();
  }
}
