package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.placement.ClusterDemotion;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Kubernetes nodes that rank last: cordoned, without a ready Pod, or in another subnet. */
class ClusterDemotionSimTest {
  private static final List<ClusterDemotion> LEVELS = List.of(ClusterDemotion.values());
  private static final int HISTORIES = Math.max(10, Seeds.share(25));

  @Test
  void theLeastDemotedNodeOwnsAndSomeNodeAlwaysAnswers() {
    assertThat(
            Histories.firstFailure(
                HISTORIES, seed -> PlacedCluster.run(seed, 2, ClusterDemotionSimTest::demote)))
        .isEmpty();
  }

  private static void demote(PlacedCluster placed) {
    Cluster cluster = placed.cluster;
    cluster.fromFiles = false;
    // By node: 0 for none, and otherwise the position in LEVELS from 1.
    List<Integer> levels = new ArrayList<>(Collections.nCopies(placed.size, 0));
    Function<SimNode, PlacementRules> plain = cluster.configuration.placement;
    cluster.configuration.placement =
        node -> demoted(plain.apply(node), cluster.ips, levels.get(node.index));
    placed.startAll();
    List<ServiceIp> available = cluster.ips.subList(0, cluster.ips.size() - 1);
    for (int round = 0; round < 8; round++) {
      int index = placed.random.nextInt(placed.size);
      int level = placed.random.nextInt(LEVELS.size() + 1);
      boolean worse = level > levels.get(index);
      Map<ServiceIp, List<String>> before = new HashMap<>();
      cluster.ips.forEach(ip -> before.put(ip, placed.answering(ip)));
      levels.set(index, level);
      cluster.say(SimNode.nameOf(index) + " has the level " + level);
      placed.reload(index);
      int unanswered = 0;
      for (int millis = 0; millis < 1_500; millis++) {
        cluster.runMillis(1);
        unanswered += available.stream().anyMatch(ip -> placed.answering(ip).isEmpty()) ? 1 : 0;
      }
      // A node that takes an IP back waits for one round trip, as in any failback.
      boolean failsBack = !worse || placed.failback.equals(PlacedCluster.DELAY);
      assertThat(unanswered).as("ms without an answer").isLessThanOrEqualTo(failsBack ? 20 : 0);
      assertLeastDemotedOwn(placed, levels);
      List<String> changed = List.of(SimNode.nameOf(index));
      if (worse && level == Collections.min(levels)) {
        before.values().removeIf(owners -> !owners.equals(changed));
        before
            .keySet()
            .forEach(
                ip ->
                    assertThat(placed.answering(ip)).as("a move among equals").isEqualTo(changed));
      }
      if (placed.size > 2 && placed.random.nextInt(4) == 0) {
        failOver(placed, levels);
      }
    }
  }

  /** A failover does not wait for a demoted successor. */
  private static void failOver(PlacedCluster placed, List<Integer> levels) {
    Cluster cluster = placed.cluster;
    ServiceIp ip = cluster.ips.getFirst();
    SimNode owner =
        cluster.nodes.stream()
            .filter(node -> placed.answering(ip).contains(node.name))
            .findFirst()
            .orElseThrow();
    cluster.kill(owner.index);
    cluster.runMillis(300);
    assertThat(placed.answering(ip)).hasSize(1).doesNotContain(owner.name);
    placed.start(owner.index);
    cluster.runMillis(5_000);
    assertLeastDemotedOwn(placed, levels);
  }

  private static List<String> leastDemoted(PlacedCluster placed, List<Integer> levels) {
    int least = Collections.min(levels);
    return placed.cluster.nodes.stream()
        .filter(node -> levels.get(node.index) == least)
        .map(node -> node.name)
        .toList();
  }

  private static void assertLeastDemotedOwn(PlacedCluster placed, List<Integer> levels) {
    List<String> best = leastDemoted(placed, levels);
    placed.cluster.ips.forEach(
        ip -> assertThat(placed.answering(ip)).as(ip.text()).hasSize(1).isSubsetOf(best));
  }

  private static PlacementRules demoted(PlacementRules rules, List<ServiceIp> ips, int level) {
    Map<ServiceIp, ClusterDemotion> demotions = new HashMap<>();
    if (level > 0) {
      ips.forEach(ip -> demotions.put(ip, LEVELS.get(level - 1)));
    }
    return new PlacementRules(
        rules.defaults(),
        rules.services(),
        demotions,
        /* cordonIfFree= */ false,
        /* networkUnavailable= */ false);
  }

  @Test
  void aNodeInAnotherSubnetOwnsOnlyAsALastResortAndThenSaysSo() {
    assertThat(
            Histories.firstFailure(
                HISTORIES, seed -> PlacedCluster.run(seed, 3, 3, ClusterDemotionSimTest::far)))
        .isEmpty();
  }

  private static void far(PlacedCluster placed) {
    Cluster cluster = onAnyLink(placed);
    cluster.network.misnumber(2);
    placed.startAll();
    cluster.runMillis(2_000);
    ServiceIp ip = cluster.ips.getFirst();
    cluster.ips.forEach(each -> assertThat(placed.answering(each)).hasSize(1).doesNotContain("n3"));
    assertThat(causes(cluster.nodes.get(2))).isEmpty();

    cluster.drain(0, true);
    cluster.drain(1, true);
    cluster.runMillis(3_000);
    assertThat(placed.answering(ip)).containsExactly("n3");
    assertThat(causes(cluster.nodes.get(2))).containsExactly("owner_off_segment");

    cluster.drain(0, false);
    cluster.runMillis(3_000);
    assertThat(placed.answering(ip)).containsExactly("n1");
    assertThat(causes(cluster.nodes.get(2))).isEmpty();
  }

  @Test
  void aSubnetThatNoNodeHasChangesNothing() {
    PlacedCluster.run(
        1,
        3,
        3,
        placed -> {
          Cluster cluster = onAnyLink(placed);
          cluster.nodes.forEach(node -> cluster.network.misnumber(node.index));
          placed.startAll();
          assertThat(placed.agreedOwners()).hasSameSizeAs(cluster.ips);
          cluster.nodes.forEach(node -> assertThat(causes(node)).isEmpty());
        });
  }

  /** The services name no interface, as with the chart's defaults. */
  private static Cluster onAnyLink(PlacedCluster placed) {
    Cluster cluster = placed.cluster;
    cluster.network.separate = true;
    cluster.network.general = true;
    var links = new TreeSet<>(List.of(ServicePlan.ANY_LINK));
    cluster.configuration.elected =
        services ->
            services.stream()
                .map(it -> ServicePlan.alike(it.name(), it.ips(), links, null, it.unique()))
                .toList();
    return cluster;
  }

  private static List<String> causes(SimNode node) {
    return node.speaker.diagnosis().problems().stream().map(Problem::cause).toList();
  }
}
