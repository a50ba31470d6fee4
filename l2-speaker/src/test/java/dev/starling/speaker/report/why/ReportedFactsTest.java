package dev.starling.speaker.report.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.PrivateText;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.speaker.Samples;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.status.StatusFeatures;
import dev.starling.status.cluster.LargeCluster;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.cluster.NodeReporter;
import dev.starling.status.json.Json;
import dev.starling.status.node.FirstFault;
import dev.starling.status.node.KubernetesStatus;
import dev.starling.status.node.NodeStatus;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A report has as data what its readers decide on, so that they need not search its sentences. */
class ReportedFactsTest {
  private final StatusAssembler status = new StatusAssembler(Samples.status());

  @Test
  void aProblemKeepsItsService() throws IOException {
    Problem problem = ProblemCode.PROMOTION_FAILED.of("It is so.", "Repair it.").withService("db");

    assertThat(sent(status.problems(List.of(problem)).build()).problems()).containsExactly(problem);
  }

  @Test
  void aRefusedFileHasItsFirstFault() throws IOException {
    List<PrivateText> faults = List.of(PrivateText.plain("It is so."));
    var config =
        new NodeStatus.Config("a.yaml", "", /* good= */ false, faults, FirstFault.at(3, 7));

    assertThat(sent(status.config(config).build()).settings().firstFault())
        .isEqualTo(FirstFault.at(3, 7));
  }

  @Test
  void aLostKindIsNamedOnlyIfTheServerHasAnswered() {
    assertThat(lost(/* answered= */ true).trouble()).isEqualTo("pods: some words");
    assertThat(lost(/* answered= */ false).trouble())
        .isEqualTo("the connection to the API server is lost");
  }

  private static KubernetesStatus lost(boolean answered) {
    var kind = new KubernetesStatus.Kind("pods", "lost", "", 0, 0, 0, 0, 0, "some words", answered);
    return new KubernetesStatus(false, List.of(kind), List.of(), 0, "", Map.of(), 0, true, null);
  }

  private static NodeReport sent(NodeStatus status) throws IOException {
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
    return Json.read(Json.bytes(report), NodeReport.class);
  }
}
