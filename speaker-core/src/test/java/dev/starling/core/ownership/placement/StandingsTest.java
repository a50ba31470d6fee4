package dev.starling.core.ownership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.ServicePlan;
import dev.starling.election.Demand;
import dev.starling.election.Election;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class StandingsTest {
  private static final ServiceIp V4 = Cast.ipOf("a", "b");
  private static final ServiceIp V6 = ServiceIp.of("2001:db8::100");
  private static final ServicePlan WEB = Cast.service(false, V4, V6);

  @Test
  void aNodeThatLosesTheSubnetOfOneIpLosesAllIpsOfTheServiceAlsoIfOnlyItsPeerKeepsThemTogether() {
    var entry = new Standing.Entry(Bid.NEUTRAL, true, List.of(V4, V6));
    Standings standings =
        with(
            Standing.of(
                SeverityCodec.HOSTS, Bid.NEUTRAL, 0, 0, List.of(entry), new TreeSet<>(), 100));
    SortedMap<String, NodeFacts> facts = Cast.facts("a", "b");
    var lost = new TreeSet<>(List.of(new Subnet(ServiceIp.of("2001:db8::"), 64)));
    facts.put("a", new NodeFacts("a", true, true, false, Cast.setOf(Cast.ETH0), lost));

    var demand = new Demand(V4, WEB.eligibility(), standings.companions(V4));

    assertThat(Election.owner(demand, standings.order(V4, WEB, List.of("a", "b")), facts))
        .isEqualTo("b");
  }

  @Test
  void aNewHoldSortsOnlyItsIpAndANewDefaultSortsAll() {
    Standings holding =
        with(
            Standing.of(
                SeverityCodec.HOSTS,
                Bid.NEUTRAL,
                Standing.LONG_AGO,
                0,
                List.of(),
                new TreeSet<>(List.of(V6)),
                100));
    var waiting = new Bid(ServiceHealth.HEALTHY, false, Bid.UNLISTED);

    assertThat(holding.changedSince(with(Standing.NEUTRAL))).containsExactly(V6);
    assertThat(
            with(Standing.of(SeverityCodec.HOSTS, waiting, 0, 0, List.of(), new TreeSet<>(), 100))
                .changedSince(holding))
        .isNull();
  }

  private static Standings with(Standing ofB) {
    return new Standings(
        "a", List.of(Standing.NEUTRAL), new TreeMap<>(Map.of("b", ofB)), new TreeMap<>(), true);
  }
}
