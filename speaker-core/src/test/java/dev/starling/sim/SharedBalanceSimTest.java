package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.ownership.placement.ClusterDemotion;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.histories.seeds.Seeds;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Kubernetes Services that share a balanced IP, and have their Pods on different nodes. */
class SharedBalanceSimTest {
  @Test
  void aNodeOutsideTheElectionServesButNeverOwns() {
    assertThat(
            Histories.firstFailure(
                Seeds.share(200),
                seed -> PlacedCluster.run(seed, 3, 3, SharedBalanceSimTest::share)))
        .isEmpty();
  }

  private static void share(PlacedCluster placed) {
    placed.cluster.fromFiles = false;
    var run = new BalancedCluster(placed);
    Configuration configuration = run.cluster.configuration;
    configuration.allow(new TreeSet<>(List.of("n1", "n2")));
    Function<SimNode, PlacementRules> plain = configuration.placement;
    configuration.placement =
        node -> node.name.equals("n3") ? withoutAPod(plain.apply(node), run) : plain.apply(node);
    var group = new Balance.Group("web", List.of(), false, 0, Map.of("n2", 1, "n3", 1));
    run.configure(new Balance(List.of(group), true));
    run.startAll();
    run.expectServers(List.of(1, 2));

    run.cluster.drain(2, true);
    run.talk(2_000);
    run.expectServers(List.of(1));

    run.cluster.drain(2, false);
    run.cluster.drain(1, true);
    run.talk(3_000);
    run.expectServers(List.of(2));
    assertThat(run.ips).allMatch(ip -> run.owner(ip) == 0);
    run.expectDelivered();
  }

  private static PlacementRules withoutAPod(PlacementRules rules, BalancedCluster run) {
    return new PlacementRules(
        rules.defaults(),
        rules.services(),
        run.cluster.ips.stream()
            .collect(Collectors.toMap(ip -> ip, _ -> ClusterDemotion.PROXY_NOT_READY)),
        /* cordonIfFree= */ false,
        /* networkUnavailable= */ false);
  }
}
