package dev.starling.core.ownership.spread;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.placement.Allotment;
import dev.starling.core.ownership.placement.PeerStandings;
import dev.starling.election.Demand;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BalancerTest {
  @Test
  void anEmptyNodeAmongManyTakesItsAllotmentAndStandsByForFewIps() {
    var facts = Cast.facts(IntStream.range(10, 50).mapToObj(i -> "n" + i).toArray(String[]::new));
    ServicePlan service = Cast.service(false);
    List<IpRanking> rankings = new ArrayList<>();
    Map<String, SortedMap<ServiceIp, Integer>> allotments = new HashMap<>();
    for (int i = 0; i < 4_000; i++) {
      ServiceIp ip = ServiceIp.of("10.1." + i / 250 + "." + i % 250);
      rankings.add(
          new IpRanking(
              service,
              new Demand(ip, service.eligibility(), Collections.emptySortedSet()),
              List.of(),
              List.of()));
      allotments
          .computeIfAbsent("n" + (11 + i % 39), _ -> new TreeMap<>())
          .put(ip, Allotment.FIRST + i);
    }
    var all = new Distribution(rankings, facts, PeerStandings.of("n10", allotments));

    assertThat(Balancer.rebalance(all, all.units, (_, _, _) -> true, 0))
        .containsExactlyInAnyOrderElementsOf(all.units.subList(3_900, 4_000));
    assertThat(Balancer.standby(all, 0)).hasSizeBetween(100, 600);
  }
}
