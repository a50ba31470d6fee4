package dev.starling.speaker.report.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.announce.bgp.observe.BgpFields;
import dev.starling.speaker.announce.bgp.observe.BgpSamples;
import dev.starling.speaker.report.assignment.AllocatorSamples;
import dev.starling.speaker.serve.http.NodePages;
import dev.starling.status.json.Json;
import dev.starling.status.node.AssignmentStatus;
import dev.starling.status.node.NodeGolden;
import dev.starling.status.node.NodeStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusAssemblerTest {

  @Test
  void theJsonIsThatOfTheGoldenFiles() throws IOException {
    NodeGolden.check("hosts.json", json(NodeSamples.host()));
    NodeGolden.check("kubernetes.json", json(NodeSamples.pod()));
  }

  @Test
  void theMetricsAreThoseOfTheGoldenFiles() throws IOException {
    // SpeakerMetricsTest compares the help texts with the manual.
    String others = "(?m)^(# HELP|starling_start_time_seconds) .*\n";
    NodeGolden.check("hosts.prom", NodeSamples.hostMetrics().replaceAll(others, ""));
    NodeGolden.check("kubernetes.prom", NodeSamples.podMetrics().replaceAll(others, ""));
  }

  @Test
  void aClientReadsEveryField() throws IOException {
    for (NodeStatus status : List.of(NodeSamples.host(), NodeSamples.pod())) {
      assertThat(json(Json.read(Json.bytes(status), NodeStatus.class))).isEqualTo(json(status));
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
