package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.starling.core.step.problems.Problem;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Each host's file lacks other IPs, and the files are edited one at a time. */
class DifferingFilesSimTest {
  @Test
  void everyIpThatAFileNamesHasOneOwnerThatKnowsIt() {
    assertThat(Histories.firstFailure(Seeds.share(40), DifferingFilesSimTest::run)).isEmpty();
  }

  @Test
  void theOldOwnerStopsWhenAnEarlierClaimTurnsOutToBeTheSuccessors() {
    assertThatNoException().isThrownBy(() -> run(359_913_629));
  }

  private static void run(long seed) {
    var random = new SplittableRandom(seed);
    int size = random.nextInt(2, 6);
    Cluster[] holder = new Cluster[1];
    var cluster = new Cluster(size, random.nextLong(), () -> checkUnique(holder[0]));
    holder[0] = cluster;
    cluster.fromFiles = true;
    try {
      for (int i = 0; i < size; i++) {
        cluster.configuration.omit(i, someOf(cluster.ips, random));
        cluster.start(i);
      }
      cluster.runMillis(3_500);
      for (int round = 0; round < 5; round++) {
        checkOwners(cluster);
        int index = random.nextInt(size);
        if (random.nextInt(4) == 0) {
          cluster.kill(index);
          cluster.runMillis(1_000);
          cluster.start(index);
          cluster.runMillis(2_000);
        } else {
          edit(cluster, index, someOf(cluster.ips, random));
          cluster.runMillis(100);
        }
      }
      checkReports(cluster);
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + cluster.story(), e);
    }
  }

  private static void checkReports(Cluster cluster) {
    cluster.nodes.forEach(node -> edit(cluster, node.index, Set.of()));
    cluster.runMillis(1_000);
    new Invariants(cluster).checkPeace();
    edit(cluster, 0, Set.of(cluster.uniqueIp));
    cluster.runMillis(9_900);
    cluster.nodes.forEach(node -> assertThat(node.speaker.diagnosis().problems()).isEmpty());
    cluster.runMillis(200);
    assertThat(cluster.nodes.getFirst().speaker.diagnosis().problems())
        .hasSize(cluster.nodes.size() - 1)
        .allSatisfy(
            problem -> assertThat(problem.message()).endsWith("this node lacks 192.0.2.200."));
    assertThat(cluster.nodes.getLast().speaker.diagnosis().problems())
        .extracting(Problem::message)
        .containsExactly(
            "The settings file of n1 differs from this node's: n1 lacks 192.0.2.200 (lock).");
    edit(cluster, 0, Set.of());
    cluster.runMillis(100);
    cluster.nodes.forEach(node -> assertThat(node.speaker.diagnosis().problems()).isEmpty());
    assertThat(cluster.conflicts).isZero();
  }

  private static void edit(Cluster cluster, int index, Set<ServiceIp> omitted) {
    SimNode node = cluster.nodes.get(index);
    cluster.say("the file of " + node.name + " lacks " + omitted);
    cluster.configuration.omit(index, omitted);
    cluster.step(node, cluster.configuration.change(node, false));
  }

  private static Set<ServiceIp> someOf(List<ServiceIp> ips, SplittableRandom random) {
    return ips.stream().filter(_ -> random.nextInt(3) == 0).collect(Collectors.toSet());
  }

  private static void checkOwners(Cluster cluster) {
    for (ServiceIp ip : cluster.ips) {
      List<String> knowing =
          cluster.nodes.stream()
              .filter(node -> cluster.configuration.knows(node.index, ip))
              .map(node -> node.name)
              .toList();
      assertThat(answering(cluster, ip))
          .as(ip.text())
          .isEqualTo(Rendezvous.order(ip, knowing).stream().limit(1).toList());
    }
  }

  private static void checkUnique(Cluster cluster) {
    if (answering(cluster, cluster.uniqueIp).size() > 1) {
      throw new AssertionError("two answer for the unique IP");
    }
  }

  private static List<String> answering(Cluster cluster, ServiceIp ip) {
    return cluster.nodes.stream()
        .filter(node -> node.answers(ip, cluster.nowNanos()))
        .map(node -> node.name)
        .toList();
  }
}
