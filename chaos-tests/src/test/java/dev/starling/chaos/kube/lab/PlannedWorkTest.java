package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlannedWorkTest {
  @Test
  void theLabInstallsWithTheValuesOfTheReadme() throws IOException {
    assertThat(ChartRelease.valuesIn(Files.readString(Path.of("../README.md")))).isEmpty();
    String readme =
        """
        helm install starling charts/starling --set image.tag=1 \\
          --set 'addresses={192.0.2.1}' --set a.b=true \\
          --set 'c=d'
        helm upgrade --set e=f
        """;
    assertThat(ChartRelease.valuesIn(readme)).containsExactly("a.b=true", "c=d");
    assertThatThrownBy(() -> ChartRelease.valuesIn("")).hasMessageContaining("helm install");
  }

  @Test
  void aPhaseListsEachFailureAmongTheStepsAndMoves() {
    var phase =
        new PlannedPhase(
            "Drain",
            Instant.EPOCH,
            9_000,
            900,
            List.of(new PlannedPhase.Step(0, "kubectl drain"), new PlannedPhase.Step(4_000, "off")),
            List.of(new PlannedPhase.Move(120, "Local", "192.0.2.1", "n1", "n2")),
            List.of(new PlannedPhase.Failure(80, "Local", "192.0.2.1", "connecting: refused")),
            List.of("a log line"));

    assertThat(phase.describe().lines())
        .containsExactly(
            "Drain: 1 of 900 requests failed in 9 s from 1970-01-01T00:00:00Z",
            "    0.000 s  kubectl drain",
            "    0.080 s  192.0.2.1 (Local) FAILED, connecting: refused",
            "    0.120 s  192.0.2.1 (Local) moves from n1 to n2",
            "    4.000 s  off",
            "  a log line");
  }
}
