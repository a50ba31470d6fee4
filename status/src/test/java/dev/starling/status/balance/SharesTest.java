package dev.starling.status.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.status.cluster.Forecast;
import dev.starling.status.cluster.LargeCluster;
import dev.starling.status.json.FeatureFields;
import dev.starling.status.json.Json;
import dev.starling.status.node.NodeStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The shares in the overview of n1. */
class SharesTest {
  private static final Map<String, Integer> EVEN = Map.of("n1", 1, "n2", 1, "n3", 1);

  private final LargeCluster cluster = new LargeCluster(3, 20);
  private final String ip = ipsOf(cluster, "n2").getFirst();

  @Test
  void theOwnersViewReplacesThisNodesOwn() {
    sees(balanced(ip, EVEN, Map.of()));
    assertThat(entry(ip).seenBy()).isEqualTo("n1");

    reports("n3", balanced(ip, Map.of("n3", 1), Map.of()));
    reports("n2", balanced(ip, Map.of("n2", 1, "n3", 3), Map.of("n1", "PATH_FAILED")));

    assertThat(entry(ip).seenBy()).isEqualTo("n2");
    assertThat(entry(ip).shares())
        .isEqualTo(balanced(ip, Map.of("n2", 1, "n3", 3), Map.of("n1", "PATH_FAILED")));
    assertThat(cluster.cluster().nodes())
        .extracting(node -> BalanceFields.in(node))
        .containsExactly(0, 1, 1);
  }

  @Test
  void anIpWithoutAnOwnerHasTheViewOfANodeWithARoute() {
    String far = LargeCluster.ip(20).text();
    cluster.routes = LargeCluster.routes(20, 1);
    sees(balanced(far, EVEN, Map.of()));
    var divided = divided(balanced(far, Map.of("n1", 1, "n3", 1), Map.of()));
    cluster.report("n3", Map.of("routes", cluster.routes.encode(_ -> true), "balance", divided));

    assertThat(entry(far).seenBy()).isEqualTo("n3");
    assertThat(entry(far).shares().nodes()).containsExactly("n1", "n3");
  }

  @Test
  void aFailureGivesItsShareToTheOthersAndBreaksItsOwnConnections() {
    reports("n2", balanced(ip, Map.of("n1", 1, "n2", 3, "n3", 4), Map.of()));

    Forecast failure = cluster.simulate("n3");
    assertThat(BalanceFields.in(failure).shareCount()).isEqualTo(1);
    assertThat(after(failure)).isEqualTo("n1 25%, n2 75%");
    assertThat(failure.notes())
        .contains(
            "The open connections to balanced IPs on n3 would break. Those on other nodes would go on.");
    Forecast drain = cluster.simulate(true, "n2");
    assertThat(after(drain)).isEqualTo("n1 20%, n3 80%");
    assertThat(drain.notes().getFirst()).contains("on n2 would go on until");
  }

  @Test
  void theNextOwnerServesIfNoNodeWithAShareIsLeft() {
    reports("n2", balanced(ip, Map.of("n2", 1), Map.of("n1", "PATH_FAILED", "n3", "PATH_FAILED")));

    Forecast forecast = cluster.simulate("n2");
    String next =
        forecast.moves().stream().filter(it -> it.ip().equals(ip)).findAny().orElseThrow().to();
    assertThat(after(forecast)).isEqualTo(next + " 100%");
    assertThat(forecast.notes()).anyMatch(it -> it.contains("may give more nodes a share"));
    assertThat(BalanceFields.in(cluster.simulate("n3")).shareCount()).isNull();
  }

  @Test
  void aThousandAlikeIpsFitIntoTheReportsOfTheirOwners() throws IOException {
    var large = new LargeCluster(3, 1_000);
    List<BalancedIp> all = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      all.add(balanced(LargeCluster.ip(i).text(), EVEN, Map.of()));
    }

    assertThat(report(large, all))
        .singleElement()
        .extracting(it -> Set.copyOf(it.ips()))
        .isEqualTo(Set.copyOf(ipsOf(large, "n2")));
  }

  @Test
  void aReportIsBoundedAndKeepsTheFaults() throws IOException {
    var large = new LargeCluster(3, 1_000);
    List<String> owned = ipsOf(large, "n2");
    List<BalancedIp> all = new ArrayList<>();
    for (String each : owned) {
      Map<String, Integer> weights = new HashMap<>();
      for (int node = 0; node < 16; node++) {
        weights.put("a-worker-with-a-long-name-" + node, 1 + all.size());
      }
      boolean last = each.equals(owned.getLast());
      all.add(balanced(each, weights, last ? Map.of("n3", "PATH_FAILED") : Map.of()));
    }

    List<BalanceFields.Divided> report = report(large, all);
    assertThat(Json.bytes(report).length).isBetween(11_000, 12_000);
    assertThat(report.getFirst().ips()).containsExactly(owned.getLast());
  }

  @Test
  void aDivisionThatIsTooLargeDisplacesNoOther() throws IOException {
    List<String> owned = ipsOf(cluster, "n2");
    var huge = balanced(owned.getFirst(), Map.of("n".repeat(12_000), 1), Map.of());

    assertThat(report(cluster, List.of(huge, balanced(owned.getLast(), EVEN, Map.of()))))
        .flatExtracting(BalanceFields.Divided::ips)
        .containsExactly(owned.getLast());
  }

  private static List<BalanceFields.Divided> report(LargeCluster of, List<BalancedIp> all)
      throws IOException {
    var status = Json.read(Json.bytes(Map.of("node", "n2", "balance", all)), NodeStatus.class);
    return DivisionReport.of(status, of.election());
  }

  private static String after(Forecast forecast) {
    return BalanceFields.in(forecast).shares().getFirst().after().getFirst().text();
  }

  private ShareTable.Entry entry(String text) {
    return Objects.requireNonNull(
        BalanceFields.in(
            cluster.ips().ips().stream()
                .filter(it -> it.ip().equals(text))
                .findAny()
                .orElseThrow()));
  }

  private void sees(BalancedIp shares) {
    cluster.own = FeatureFields.NONE.with(new BalanceFields.OfNode(List.of(shares)));
  }

  private void reports(String node, BalancedIp shares) {
    cluster.report(node, Map.of("balance", divided(shares)));
  }

  private static List<BalanceFields.Divided> divided(BalancedIp shares) {
    return List.of(new BalanceFields.Divided(List.of(shares.ip()), Division.of(shares)));
  }

  private static List<String> ipsOf(LargeCluster of, String node) {
    return of.election().outcome().owners().entrySet().stream()
        .filter(it -> it.getValue().equals(node))
        .map(it -> it.getKey().text())
        .toList();
  }

  private static BalancedIp balanced(
      String ip, Map<String, Integer> weights, Map<String, String> leftOut) {
    return new BalancedIp(
        ip,
        List.of(
            new BalancedIp.Group("web", List.of("tcp/443"), "flow", BalancedIp.Share.of(weights))),
        leftOut.entrySet().stream()
            .map(it -> BalanceReasons.leftOutEntry(it.getKey(), it.getValue()))
            .toList(),
        null);
  }
}
