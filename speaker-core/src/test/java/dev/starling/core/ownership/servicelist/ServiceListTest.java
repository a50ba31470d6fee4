package dev.starling.core.ownership.servicelist;

import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.election.ServiceIp;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ServiceListTest {
  /** Released bytes: speakers of other builds read them. */
  private static final String WIRE =
      "000000000000000700030000000901000204c000026404c00002660100000000000000051020010d"
          + "b80000000000000000000001001020010db8000000000000000000000100020000000400000005";

  private static final SortedSet<String> NODES = setOf("a", "b");
  private static final SortedSet<String> ETH0 = setOf("eth0");
  private static final SortedSet<ServiceIp> IPS = ips(3, 1);

  @Test
  void theBytesAreStable() {
    ServiceIp ipv6 = ServiceIp.of("2001:db8::100");
    var list =
        new ServiceList(
            7,
            3,
            9,
            true,
            List.of(
                new ServiceList.Range(
                    ServiceIp.of("192.0.2.100"), ServiceIp.of("192.0.2.102"), true, false, 0, 5),
                new ServiceList.Range(ipv6, ipv6, false, true, 4, 5)));

    assertThat(list.encode()).isEqualTo(bytes(WIRE));
    assertThat(ServiceList.parse(bytes(WIRE))).isEqualTo(list);
  }

  @Test
  void theDigestsAreStable() {
    ServiceList list = listOf(NODES, ServicePlan.alike("web", IPS, ETH0, NODES, false));

    assertThat(List.of(list.digest(), list.expectedDigest(), list.ranges().getFirst().links()))
        .isEqualTo(List.of(-1516804152310788310L, -1982085425, -321084123));
  }

  @Test
  void theNamesOfServicesAndTheirGroupingDoNotCount() {
    ServiceList split =
        listOf(
            NODES,
            ServicePlan.alike("x", IPS.headSet(IPS.last()), ETH0, null, false),
            ServicePlan.alike("y", IPS.tailSet(IPS.last()), ETH0, null, false));

    assertThat(split).isEqualTo(listOf(NODES, web(IPS)));
  }

  @Test
  void aNodeRefusesWhatItsFileLacksOrKeepsFromItOrPutsOnALinkThatItLacks() {
    SortedMap<ServiceIp, IpRanking> rankings = rankings(web(IPS));

    assertThat(listOf(NODES, web(IPS)).refused(rankings)).isEmpty();
    assertThat(listOf(NODES, web(ips(2, 1))).refused(rankings)).containsExactly(IPS.last());
    assertThat(
            listOf(NODES, ServicePlan.alike("web", IPS, ETH0, setOf("a"), false)).refused(rankings))
        .containsExactlyElementsOf(IPS);
    assertThat(
            listOf(NODES, ServicePlan.alike("web", IPS, setOf("eth9"), null, false))
                .refused(rankings))
        .containsExactlyElementsOf(IPS);
  }

  @Test
  void aPoolIsOneRangeAndACutListRefusesNothingBeyondItsEnd() {
    assertThat(listOf(NODES, web(ips(20_000, 1))).ranges()).hasSize(1);

    ServiceList scattered = listOf(NODES, web(ips(1_000, 2)));

    assertThat(scattered.complete()).isFalse();
    assertThat(scattered.refused(rankings(web(ips(2_000, 1))))).hasSize(ServiceList.RANGES_MAX - 1);
  }

  @Test
  void theReportNamesEachDifference() {
    assertThat(difference(NODES, web(ips(2, 3))))
        .isEqualTo("b lacks 10.0.0.1 (web), 10.0.0.2 (web); this node lacks 10.0.0.3.");
    assertThat(difference(NODES, web(ips(5_000, 1)))).endsWith("10.0.0.6, 10.0.0.7 and more.");
    assertThat(difference(NODES, ServicePlan.alike("web", IPS, setOf("eth9"), NODES, true)))
        .isEqualTo(
            "`interfaces` differs in the service web; `nodes` differs in the service web; `policy` differs in the service web.");
    assertThat(difference(setOf("a", "b", "c"), web(IPS)))
        .startsWith("`peers` names other nodes (3 there and 2 here");
  }

  private static String difference(SortedSet<String> expected, ServicePlan theirs) {
    String message =
        new Difference("b", listOf(expected, theirs), listOf(NODES, web(IPS)), rankings(web(IPS)))
            .get()
            .message();
    return message.substring("The settings file of b differs from this node's: ".length());
  }

  private static ServiceList listOf(SortedSet<String> expected, ServicePlan... services) {
    return new LocalServices("b", expected, rankings(services)).list(ETH0);
  }

  private static SortedMap<ServiceIp, IpRanking> rankings(ServicePlan... services) {
    var table = new OwnerTable();
    table.plan(Cast.plan(NODES, services), NODES);
    return table.rankings();
  }

  private static ServicePlan web(SortedSet<ServiceIp> ips) {
    return ServicePlan.alike("web", ips, ETH0, null, false);
  }

  private static SortedSet<ServiceIp> ips(int count, int step) {
    return IntStream.range(0, count)
        .map(i -> i * step)
        .mapToObj(i -> ServiceIp.of("10.0." + i / 256 + "." + i % 256))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static List<Byte> bytes(String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex);
    return IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList();
  }
}
