package dev.starling.speaker.report.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.speaker.core.SpeakerState;
import dev.starling.speaker.core.bgp.BgpStatus;
import dev.starling.speaker.core.bgp.plan.RoutedService;
import dev.starling.speaker.core.restart.Grace;
import dev.starling.speaker.status.json.JsonObject;
import dev.starling.speaker.status.json.JsonTree;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OverviewTest {
  @Test
  void aHundredNodesWithTwentyThousandIpsGiveSmallPages() {
    LargeCluster large = new LargeCluster(100, 20_000);

    JsonTree cluster = large.cluster();
    assertThat(cluster.object("verdict").text("summary"))
        .isEqualTo("All 20000 IPs are announced; 100 of 100 nodes are up.");
    assertThat(cluster.objects("nodes"))
        .extracting(node -> node.text("name"))
        .isEqualTo(large.nodes);
    assertThat(cluster.objects("nodes").stream().mapToLong(node -> node.whole("owned")).sum())
        .isEqualTo(20_000);
    assertThat(large.state().ips()).isSameAs(large.state().ips());
    assertThat(large.ips("").json().bytes().length).isLessThan(30_000);
    assertThat(large.ips("offset=19990").objects("ips")).hasSize(10);
    assertThat(large.ips("q=WEB-1999").whole("matching")).isEqualTo(11);
    JsonTree one = large.ips("service=shop/web-7").objects("ips").getFirst();
    assertThat(one.text("ip")).isEqualTo("10.1.0.8");
    assertThat(one.texts("candidates")).hasSize(8).startsWith(one.text("owner"));
    assertThat(large.simulate("down=n7,n8").whole("moveCount"))
        .isPositive()
        .isEqualTo(large.ips("node=n7").whole("matching") + large.ips("node=n8").whole("matching"));
  }

  @Test
  void aNodeInItsRestartGraceIsNotDown() {
    LargeCluster small = new LargeCluster(4, 7, 2);
    small.graces =
        List.of(
            new Grace("n5", true, 0, new TreeMap<>(), Set.of()),
            new Grace("n6", false, 0, new TreeMap<>(), Set.of()));

    JsonTree cluster = small.cluster();
    assertThat(cluster.objects("nodes"))
        .extracting(node -> node.text("state"))
        .endsWith("RESTARTING", "RESTARTING", "DOWN");
    assertThat(cluster.object("verdict").objects("findings"))
        .extracting(finding -> finding.text("cause") + finding.texts("nodes"))
        .containsExactly("node_down[n7]", "node_restarting[n5]", "speaker_crashed[n6]");
  }

  @Test
  void anIpOfARestartingNodeMovesOnlyIfThatNodeGoesDown() {
    LargeCluster small = new LargeCluster(4, 5, 1);
    small.graces =
        List.of(
            new Grace("n5", true, 0, new TreeMap<>(Map.of(LargeCluster.ip(0), "n2")), Set.of()));
    Function<JsonTree, Long> keptByN5 = result -> result.objects("owners").getLast().whole("after");

    assertThat(keptByN5.apply(small.simulate("down=n2"))).isOne();
    assertThat(small.simulate("down=n2").texts("notes"))
        .anyMatch(note -> note.startsWith("n5 keeps its IPs"));
    assertThat(keptByN5.apply(small.simulate("down=n5"))).isZero();
    assertThat(small.simulate("down=n5").texts("notes")).noneMatch(note -> note.contains("n5"));
    assertThat(small.simulate("down=n1,n2,n3,n4").whole("lostCount")).isOne();
  }

  @Test
  void anIpThatItsWinnerRefusesIsNotAnnounced() {
    LargeCluster small = new LargeCluster(3, 2);
    String winner = small.ips("q=10.1.0.2").objects("ips").getFirst().text("owner");

    small.report(winner, new JsonObject().with("refused", Map.of("10.1.0.2", "IP_OF_GATEWAY")));

    JsonTree verdict = small.cluster().object("verdict");
    assertThat(verdict.text("level")).isEqualTo("critical");
    assertThat(verdict.objects("findings").getFirst().text("message"))
        .isEqualTo("No node announces 10.1.0.2 (shop/web-1).");
    assertThat(small.ips("problem=true").objects("ips"))
        .extracting(ip -> ip.text("silence"))
        .containsExactly("IP_OF_GATEWAY");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, RouteTable.LISTED_MAX + 2})
  void aRoutedIpIsLostWithItsLastNode(int count) {
    LargeCluster small = new LargeCluster(3, 0);
    small.routes = LargeCluster.routes(0, count);
    small.report("n2", new JsonObject().with("routes", small.routes.encode(_ -> true)));
    small.report(
        "n3",
        new JsonObject()
            .with("routes", small.routes.encode(route -> !route.ip().equals(LargeCluster.ip(0)))));

    JsonTree result = small.simulate("down=n2");

    assertThat(result.objects("lost"))
        .extracting(ip -> ip.text("ip") + " " + ip.text("reason"))
        .containsExactly("10.1.0.1 NO_ROUTE");
    assertThat(result.whole("fewerRoutesCount")).isEqualTo(count - 1);
    assertThat(small.ips("service=far-1").objects("ips").getFirst().texts("routedBy"))
        .containsExactly("n2", "n3");
  }

  @Test
  void aRoutedServiceWithoutEndpointsIsNoOutage() {
    LargeCluster small = new LargeCluster(3, 0);
    var ips = new TreeSet<>(List.of(LargeCluster.ip(0)));
    var idle = new RoutedService("idle", ips, List.of(), false, false, false, "noEndpoints");
    small.routes = new RouteTable(List.of(new BgpStatus.Route(idle, ips.first(), "noEndpoints")));
    JsonTree verdict = small.cluster().object("verdict");
    assertThat(verdict.text("level")).isNotEqualTo("critical");
    assertThat(verdict.text("summary")).contains("1 Service waits");
  }

  @Test
  void anIpLacksARouteOnlyIfEveryMemberSaysSo() {
    LargeCluster small = new LargeCluster(3, 0);
    small.routes = LargeCluster.routes(0, 200);
    assertThat(small.state().ips().problems()).isEqualTo(200);

    small.report(
        "n2", new JsonObject().with("routes", LargeCluster.routes(1, 200).encode(_ -> true)));

    assertThat(small.state().ips().problems()).isZero();
    assertThat(small.simulate("down=n3").texts("notes"))
        .anyMatch(note -> note.contains("not reported their routes"));
  }

  @Test
  void nodesWithTheSameProblemShareOneFinding() {
    LargeCluster small = new LargeCluster(3, 1);
    var problem =
        Map.of("cause", "clock_offset", "message", "The clock of n1 is off.", "remedy", "Run NTP.");
    List.of("n2", "n3")
        .forEach(node -> small.report(node, new JsonObject().with("problems", List.of(problem))));

    assertThat(small.cluster().object("verdict").objects("findings"))
        .filteredOn(finding -> finding.text("cause").equals("clock_offset"))
        .extracting(finding -> finding.texts("nodes"))
        .containsExactly(List.of("n2", "n3"));
  }

  @Test
  void aServiceWithoutEndpointsIsMentionedAndOneOutsideOfThePoolsIsAFinding() {
    LargeCluster small = new LargeCluster(3, 1);
    small.report(
        "n1",
        new JsonObject()
            .with(
                "notAnnounced",
                List.of(
                    Map.of("reason", "noServableEndpoint", "count", 2, "first", "shop/idle"),
                    Map.of("reason", "ipNotAllowed", "count", 1, "first", "shop/web"))));

    JsonTree verdict = small.cluster().object("verdict");

    assertThat(verdict.text("summary")).endsWith("2 Services wait for an IP or a ready endpoint.");
    assertThat(verdict.objects("findings"))
        .filteredOn(finding -> finding.text("cause").equals("not_announced"))
        .extracting(finding -> finding.text("message"))
        .containsExactly("Starling cannot use shop/web as asked: ipNotAllowed.");
  }

  @Test
  void theExcludeLabelIsAFindingOnlyIfEveryNodeHasIt() {
    LargeCluster small = new LargeCluster(2, 0);
    JsonObject excluded = new JsonObject().with("why", "EXCLUDE_LABEL; drained");
    small.report("n1", excluded);
    assertThat(small.cluster().object("verdict").toString()).doesNotContain("nodes_excluded");
    small.report("n2", excluded);
    assertThat(small.cluster().object("verdict").toString())
        .contains("nodes_excluded", "ignoreExcludeLabel");
  }

  @Test
  void aKnownRestartWithoutAServiceSuggestsNoPartitionAndNoBrokenCable() {
    LargeCluster pair = new LargeCluster(1, 2, 0);
    assertThat(pair.state().status().state()).isEqualTo(SpeakerState.ACTIVE);
    assertThat(pair.cluster().toString()).contains("partition");
    pair.graces = List.of(new Grace("n2", true, 0, new TreeMap<>(), Set.of()));
    assertThat(pair.cluster().toString()).contains("no_quorum").doesNotContain("partition");
  }

  @Test
  void aStartingSpeakerReportsNoOutage() {
    JsonTree verdict = new LargeCluster(0, 3, 2).cluster().object("verdict");

    assertThat(verdict.text("level")).isEqualTo("warning");
    assertThat(verdict.text("summary")).startsWith("n1 is starting");
  }

  @Test
  void aSpeakerThatIsCutOffSaysSoAndKnowsThatOthersAnswer() {
    LargeCluster alone = new LargeCluster(1, 3, 2);
    alone.report(
        "n1",
        new JsonObject()
            .with(
                "refused",
                Map.of("10.1.0.1", "ANSWERED_ELSEWHERE", "10.1.0.2", "ANSWERED_ELSEWHERE")));

    JsonTree verdict = alone.cluster().object("verdict");

    assertThat(verdict.text("level")).isEqualTo("warning");
    assertThat(verdict.text("summary"))
        .isEqualTo(
            "Hosts outside of this group answer for 2 of 2 IPs; 1 of 3 nodes is up, as seen from n1 without a quorum.");
    assertThat(verdict.objects("findings").getFirst().text("cause")).isEqualTo("no_quorum");
  }

  @Test
  void aWrongQueryNamesItsMistake() {
    LargeCluster small = new LargeCluster(3, 1);

    assertThatThrownBy(() -> small.simulate("down=n2,n9"))
        .hasMessage("there is no node 'n9'; the cluster has n1, n2, n3");
    assertThatThrownBy(() -> small.simulate("down=,")).hasMessageStartingWith("name the nodes");
    assertThatThrownBy(() -> small.ips("limit=501"))
        .hasMessage("limit must be a whole number from 0 to 500");
    assertThatThrownBy(() -> small.ips("problem=yes")).hasMessage("problem must be true or false");
  }
}
