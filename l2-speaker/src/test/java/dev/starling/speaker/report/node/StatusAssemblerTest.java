package dev.starling.speaker.report.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.balance.buckets.BalanceStatus.Alone;
import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.announce.bgp.observe.BgpFields;
import dev.starling.speaker.announce.bgp.observe.BgpSamples;
import dev.starling.speaker.report.assignment.AllocatorSamples;
import dev.starling.speaker.serve.http.NodePages;
import dev.starling.status.balance.BalanceFields;
import dev.starling.status.balance.BalancedIp;
import dev.starling.status.json.Json;
import dev.starling.status.node.AssignmentStatus;
import dev.starling.status.node.NodeGolden;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.serviceroute.ServiceRouteFields;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatusAssemblerTest {

  @Test
  void theJsonIsThatOfTheGoldenFiles() throws IOException {
    NodeGolden.check("hosts.json", json(NodeSamples.host()));
    NodeGolden.check("kubernetes.json", json(NodeSamples.pod()));
    NodeGolden.check("balance.json", json(BalanceSamples.node()));
  }

  @Test
  void theMetricsAreThoseOfTheGoldenFiles() throws IOException {
    // SpeakerMetricsTest compares the help texts with the manual.
    String others = "(?m)^(# HELP|starling_start_time_seconds) .*\n";
    NodeGolden.check("hosts.prom", NodeSamples.hostMetrics().replaceAll(others, ""));
    NodeGolden.check("kubernetes.prom", NodeSamples.podMetrics().replaceAll(others, ""));
  }

  @Test
  void eachNodeExportsItsShareAndOnlyTheOwnerItsDivision() {
    assertThat(balanceSeries(BalanceSamples.node()))
        .containsExactlyInAnyOrder(
            "starling_balance_share{ip=\"10.0.0.80\",service=\"web\"} 0.25",
            "starling_balance_nodes{ip=\"10.0.0.80\",service=\"web\"} 2.0",
            "starling_balance_nodes{ip=\"10.0.0.80\",service=\"dns\"} 1.0");
    assertThat(balanceSeries(alone("n1", Alone.RULES_REFUSED)))
        .contains("starling_balance_alone_ips{reason=\"rules_refused\"} 1.0");
  }

  @Test
  void aNodeThatCannotForwardDoesNotSayThatAnotherOwnerServesAlone() {
    BalancedIp own = BalanceFields.in(alone("n1", Alone.CANNOT_FORWARD)).getFirst();
    BalancedIp other = BalanceFields.in(alone("n2", Alone.CANNOT_FORWARD)).getFirst();

    assertThat(own.alone())
        .extracting(BalancedIp.Alone::message)
        .isEqualTo("n1 serves alone because its host cannot forward packets.");
    assertThat(other.alone())
        .extracting(BalancedIp.Alone::message)
        .isEqualTo("n1 divides no flows because its host cannot forward packets.");
    assertThat(other.nodes()).isEmpty();
  }

  private static NodeStatus alone(String owner, Alone why) {
    var status = BalanceSamples.of("web", Map.of(owner, 1), Map.of(), why);
    return BalanceSamples.status(Map.of(ServiceIp.of("10.0.0.80"), status));
  }

  private static List<String> balanceSeries(NodeStatus status) {
    return BalanceSamples.metrics(status)
        .lines()
        .filter(it -> it.startsWith("starling_balance_") && !it.endsWith(" 0.0"))
        .toList();
  }

  @Test
  void aClientReadsEveryField() throws IOException {
    for (NodeStatus status :
        List.of(NodeSamples.host(), NodeSamples.pod(), BalanceSamples.node())) {
      assertThat(json(Json.read(Json.bytes(status), NodeStatus.class))).isEqualTo(json(status));
      NodeStatus read = Json.read(Json.bytes(status), NodeStatus.class);
      assertThat(BalanceFields.in(read)).isEqualTo(BalanceFields.in(status));
      assertThat(ServiceRouteFields.in(read)).isEqualTo(ServiceRouteFields.in(status));
    }
  }

  @Test
  void noPasswordIsShownAndUnusedBgpIsLeftOut() throws IOException {
    assertThat(json(NodeSamples.host())).doesNotContain(BgpSamples.PASSWORD);
    assertThat(BgpFields.of(BgpReport.NONE)).isNull();
  }

  @Test
  void amongThousandsOfFindingsThePendingServiceIsWritten() throws IOException {
    List<AssignmentFinding> findings = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      findings.add(
          AllocatorSamples.finding("s" + i, AssignmentFinding.Cause.FOREIGN, true, "Left alone"));
    }
    findings.add(
        AllocatorSamples.finding("web", AssignmentFinding.Cause.CONFLICT, true, "Both use TCP/80"));

    byte[] json = Json.bytes(NodeSamples.assignment(AllocatorSamples.leader(findings)));

    AssignmentStatus read = Json.read(json, AssignmentStatus.class);
    assertThat(read.findingCount()).isEqualTo(5_001);
    assertThat(read.findings()).hasSize(200).first().matches(it -> it.service().equals("shop/web"));
  }

  private static String json(NodeStatus status) throws IOException {
    var out = new ByteArrayOutputStream();
    NodePages.body(status).writeTo(out);
    return out.toString(UTF_8);
  }
}
