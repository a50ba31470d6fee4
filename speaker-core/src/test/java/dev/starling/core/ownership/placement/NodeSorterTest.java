package dev.starling.core.ownership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.ServicePlan;
import dev.starling.election.Demand;
import dev.starling.election.Eligibility;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.election.Terms;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeSorterTest {
  private static final List<String> NODES = List.of("a", "b", "c", "d", "e", "f");
  private static final List<ServiceIp> IPS =
      IntStream.range(1, 25).mapToObj(i -> ServiceIp.of("192.0.2." + i)).toList();

  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void anOrderThatIsUpdatedStepByStepEqualsAPlainSort() {
    SortedMap<String, Terms> terms = new TreeMap<>();
    NODES.forEach(node -> terms.put(node, new Terms(random.nextInt(2), Cast.setOf(Cast.ETH0))));
    var service =
        new ServicePlan(
            "web", new TreeSet<>(IPS), null, new Eligibility.Listed(terms), false, new TreeMap<>());
    SortedMap<String, Standing> peers = new TreeMap<>();
    Map<ServiceIp, List<String>> orders = new HashMap<>();
    Standings before = Standings.NONE;
    for (int round = 0; round < 500; round++) {
      peers.put(NODES.get(random.nextInt(1, NODES.size())), anyStanding());
      var now =
          new Standings(
              "a",
              List.of(Standing.NEUTRAL.with(Allotment.EMPTY, 99)),
              new TreeMap<>(peers),
              new TreeMap<>(),
              true);
      NodeSorter sorter = now.sorter(NODES, before);
      for (ServiceIp ip : IPS) {
        List<String> expected = new ArrayList<>(Rendezvous.order(ip, NODES));
        List<String> plain = Rendezvous.preferring(List.copyOf(expected), service.eligibility());
        expected.sort(
            Comparator.<String>comparingInt(
                    node ->
                        now.rank(
                            node,
                            ip,
                            service,
                            peers.getOrDefault(node, Standing.NEUTRAL).held().contains(ip)))
                .thenComparingLong(node -> -Objects.requireNonNull(terms.get(node)).score())
                .thenComparingInt(node -> -now.allotment(node).of(ip)));
        orders.put(
            ip,
            sorter.order(
                new Demand(ip, service.eligibility(), Collections.emptySortedSet()),
                service,
                plain,
                orders.get(ip)));
        assertThat(orders.get(ip)).as("round " + round).isEqualTo(expected);
      }
      before = now;
    }
  }

  @Test
  void aAllotmentThatDoesNotFitKeepsItsOldestIps() {
    SortedMap<ServiceIp, Integer> generations = new TreeMap<>();
    IPS.forEach(ip -> generations.put(ip, Allotment.STANDBY));
    generations.putAll(Map.of(IPS.get(3), Integer.MAX_VALUE, IPS.get(7), 300, IPS.get(9), 2));
    var allotment = new Allotment(generations);

    assertThat(Standing.NEUTRAL.with(allotment, 200).allotment()).isEqualTo(allotment);
    assertThat(Standing.NEUTRAL.with(allotment, 30).allotment().generations())
        .isEqualTo(Map.of(IPS.get(7), 300, IPS.get(9), 2));
    assertThat(Standing.NEUTRAL.with(allotment, 0).allots()).isFalse();
  }

  private Standing anyStanding() {
    SortedMap<ServiceIp, Integer> generations = new TreeMap<>();
    someIps().forEach(ip -> generations.put(ip, random.nextInt(1, 4)));
    var entry =
        new Standing.Entry(
            anyBid(random.nextBoolean() ? ServiceHealth.HEALTHY : ServiceHealth.DEMOTED),
            false,
            someIps());
    return Standing.of(
            SeverityCodec.HOSTS,
            anyBid(ServiceHealth.HEALTHY),
            Standing.LONG_AGO,
            0,
            List.of(entry),
            new TreeSet<>(someIps()),
            999)
        .with(new Allotment(generations), 999);
  }

  private Bid anyBid(ServiceHealth health) {
    return new Bid(health, random.nextBoolean(), random.nextInt(5) == 0 ? 0 : Bid.UNLISTED);
  }

  private List<ServiceIp> someIps() {
    return IPS.stream().filter(_ -> random.nextInt(3) == 0).toList();
  }
}
