package dev.starling.core.connections.balance.buckets;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.balance.buckets.BucketTable.Server;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BucketHashingTest {
  private static List<String> nodesOf(Map<String, Integer> weights) {
    List<Server> servers = new ArrayList<>();
    new TreeMap<>(weights).forEach((node, weight) -> servers.add(new Server(node, weight, null)));
    var table = new BucketTable("eth0", false, BucketTable.BUCKETS_MAX, servers, null);
    return new BucketHashing().serversOf(table).stream().map(Server::node).toList();
  }

  @Test
  void eachNodeGetsBucketsInProportionToItsWeight() {
    var random = new SplittableRandom(1);
    for (int round = 0; round < 50; round++) {
      Map<String, Integer> weights = new HashMap<>();
      for (int i = 0; i < 4; i++) {
        weights.put("node-" + random.nextInt(), random.nextInt(1, 3));
      }
      int sum = weights.values().stream().mapToInt(Integer::intValue).sum();
      List<String> nodes = nodesOf(weights);
      weights.forEach(
          (node, weight) ->
              assertThat(Collections.frequency(nodes, node) * sum / (1_024.0 * weight))
                  .isBetween(0.75, 1.25));
    }
  }

  @Test
  void aChangeMovesOnlyTheBucketsOfTheChangedNode() {
    List<String> before = nodesOf(Map.of("a", 1, "b", 2, "c", 1));
    List<String> after = nodesOf(Map.of("a", 1, "b", 2));
    for (int bucket = 0; bucket < before.size(); bucket++) {
      assertThat(before.get(bucket)).isIn(after.get(bucket), "c");
    }
  }

  /** Speakers of different releases must agree, or a failover moves UDP flows. */
  @Test
  void theBucketsAreThoseOfEarlierReleases() {
    assertThat(String.join("", nodesOf(Map.of("a", 1, "b", 2, "c", 1)).subList(0, 32)))
        .isEqualTo("bcaccbbacbbbcbacaccabbccaccabbcc");
  }

  @Test
  void eachServiceOfASharedIpKeepsANodeInTheSubset() {
    List<String> able = IntStream.range(0, 40).mapToObj(i -> "n" + i).toList();
    var balance =
        new Balance(
            List.of(
                new Balance.Group("web", List.of(), false, 1, Map.of()),
                new Balance.Group("dns", List.of(), false, 0, Map.of("n39", 1))));

    assertThat(balance.choose(able)).hasSize(Balance.NODES_MAX).contains("n39", "n0", "n14");
  }
}
