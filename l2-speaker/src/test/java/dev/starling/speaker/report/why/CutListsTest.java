package dev.starling.speaker.report.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.SpeakerStatus;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.Samples;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.status.StatusFeatures;
import dev.starling.status.cluster.LargeCluster;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.cluster.NodeReporter;
import dev.starling.status.node.NodeStatus;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A list that is cut to fit into a message says how much is missing. */
class CutListsTest {
  @Test
  void aReportCountsTheProblemsThatItOmits() {
    Problem problem = ProblemCode.PEER_SILENT.of("It is so.", "Repair it.");
    NodeStatus status =
        new StatusAssembler(Samples.status()).problems(Collections.nCopies(11, problem)).build();
    var cluster = new LargeCluster(1, 0);

    NodeReport report =
        NodeReporter.report(
            status,
            cluster.election(),
            Instant.EPOCH,
            Map.of(),
            Map.of(),
            cluster.routes.encode(_ -> false),
            StatusFeatures.ALL);

    assertThat(report.problems()).hasSize(8);
    assertThat(report.omitted()).isEqualTo(new NodeReport.Omitted(3, 0));
  }

  @Test
  void whyCountsTheLinksThatItDoesNotName() {
    SpeakerStatus sample = Samples.status();
    var sixLinks =
        new SpeakerStatus(
            sample.node(),
            sample.atNanos(),
            sample.state(),
            0,
            "",
            true,
            3,
            true,
            sample.permit(),
            sample.view(),
            Collections.nCopies(6, sample.links().getFirst()),
            sample.ips(),
            List.of());

    assertThat(
            WhySamples.why(new StatusAssembler(sixLinks).build(), ServiceIp.of("10.0.0.80"))
                .summary())
        .contains(") and 2 more, and has owned it");
  }
}
