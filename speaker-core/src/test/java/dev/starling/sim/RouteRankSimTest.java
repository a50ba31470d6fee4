package dev.starling.sim;

import static dev.starling.core.ownership.placement.ClusterDemotion.CORDONED;
import static dev.starling.core.ownership.placement.ClusterDemotion.PROXY_NOT_READY;
import static dev.starling.sim.RoutedCluster.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.ownership.placement.ClusterDemotion;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** On Kubernetes only the nodes of the best rank announce, and the router always has a route. */
class RouteRankSimTest {
  @ParameterizedTest
  @CsvSource({
    "CORDONED, nodeCordoned",
    "NETWORK_UNAVAILABLE, nodeNetworkUnavailable",
    "PODS_TERMINATING, podsTerminating",
    "PROXY_NOT_READY, proxyNotReady"
  })
  void aDemotedNodeWithdrawsAndSaysWhyUntilItIsFit(ClusterDemotion demotion, String reason) {
    simulate(
        nodes -> {
          nodes.rank(0, demotion);
          nodes.assertBestAnnounceAfter(450);
          assertThat(nodes.route(0).withheld()).isEqualTo(reason);

          nodes.rank(0, null);
          nodes.assertBestAnnounceAfter(150);
        });
  }

  @Test
  void nodesThatAreDemotedTogetherDoNotYieldToEachOther() {
    simulate(
        nodes -> {
          nodes.rank(0, PROXY_NOT_READY);
          nodes.assertBestAnnounceAfter(1_000);

          nodes.routed.all().stream().skip(1).forEach(index -> nodes.rank(index, CORDONED));

          nodes.assertBestAnnounceAfter(1_000);
        });
  }

  @Test
  void anyChangeOfRanksLeavesALastResort() {
    simulate(
        nodes -> {
          var random = nodes.routed.random;
          ClusterDemotion[] levels = ClusterDemotion.values();
          for (int round = 0; round < 8; round++) {
            for (int index : nodes.routed.all()) {
              int level = random.nextInt(levels.length + 1);
              nodes.rank(index, level == levels.length ? null : levels[level]);
              nodes.cluster.runMillis(random.nextInt(random.nextBoolean() ? 3 : 300));
            }
            nodes.assertBestAnnounceAfter(1_500);
          }
        });
  }

  @Test
  void aNodeWhoseProxyIsNotReadyForItsFirstPodNeverAnnounces() {
    simulate(
        nodes -> {
          nodes.routed.webIps.remove(0);
          nodes.routed.reload(0);
          nodes.cluster.runMillis(1_000);

          nodes.routed.webIps.put(0, WEB);
          nodes.rank(0, PROXY_NOT_READY);

          for (int millis = 0; millis < 1_000; millis++) {
            assertThat(nodes.route(0).isAnnounced()).isFalse();
            nodes.cluster.runMillis(1);
          }
        });
  }

  @Test
  void demotedNodesAnnounceWhenTheBetterNodeDies() {
    simulate(
        nodes -> {
          nodes.routed.all().stream().skip(1).forEach(index -> nodes.rank(index, CORDONED));
          nodes.assertBestAnnounceAfter(1_000);
          nodes.routed.lossless = List.of();

          nodes.routed.cutPower(0);

          nodes.cluster.runMillis(1_000);
          assertThat(nodes.routed.nextHops(WEB)).containsAll(nodes.routed.alive());
        });
  }

  private static void simulate(Consumer<Nodes> history) {
    RoutedCluster.simulate(100, 2, 4, routed -> history.accept(new Nodes(routed)));
  }

  private static final class Nodes {
    final RoutedCluster routed;
    final Cluster cluster;
    private final Map<Integer, ClusterDemotion> demotions = new HashMap<>();

    Nodes(RoutedCluster routed) {
      this.routed = routed;
      cluster = routed.cluster;
      cluster.fromFiles = false;
      cluster.configuration.placement =
          node -> {
            ClusterDemotion own = demotions.get(node.index);
            return new PlacementRules(
                Preference.NONE,
                new TreeMap<>(),
                own == null ? Map.of() : Map.of(WEB, own),
                /* cordonIfFree= */ false,
                /* networkUnavailable= */ false);
          };
      routed.startAll();
      routed.lossless = List.of(WEB);
    }

    void rank(int index, @Nullable ClusterDemotion demotion) {
      cluster.say(SimNode.nameOf(index) + " has the demotion " + demotion);
      demotions.compute(index, (_, _) -> demotion);
      routed.reload(index);
    }

    BgpStatus.Route route(int index) {
      return cluster.router.request(index).status().routes().stream()
          .filter(it -> it.ip().equals(WEB))
          .findFirst()
          .orElseThrow();
    }

    void assertBestAnnounceAfter(int millis) {
      cluster.runMillis(millis);
      int best = routed.all().stream().mapToInt(this::level).min().orElseThrow();
      assertThat(routed.nextHops(WEB))
          .isEqualTo(routed.all().stream().filter(index -> level(index) == best).toList());
    }

    private int level(int index) {
      return switch (demotions.get(index)) {
        case null -> 0;
        case CORDONED -> 1;
        case NETWORK_UNAVAILABLE -> 2;
        case PODS_TERMINATING -> 3;
        case PROXY_NOT_READY -> 4;
      };
    }
  }
}
