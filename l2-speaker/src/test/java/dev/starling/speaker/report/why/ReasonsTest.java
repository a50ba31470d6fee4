package dev.starling.speaker.report.why;

import static dev.starling.speaker.report.why.WhySamples.assertExplained;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Silence;
import dev.starling.core.ownership.ledger.Reservation;
import dev.starling.election.Exclusion;
import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.kube.model.NodeExclusion;
import dev.starling.kube.model.WithheldReason;
import dev.starling.kube.plan.Absence;
import dev.starling.status.StatusFeatures;
import dev.starling.status.why.ElectionReasons;
import dev.starling.status.why.KubernetesReasons;
import dev.starling.status.why.Reason;
import dev.starling.status.why.RouteReasons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReasonsTest {
  @Test
  void everyReservationIsExplained() {
    assertExplained(
        Stream.of(Reservation.Reason.values()).map(Enum::name),
        code -> ElectionReasons.reservation(code, "n2"));
  }

  @Test
  void everySilenceIsExplained() {
    assertExplained(
        Stream.of(Silence.values()).map(Silence::name),
        code -> ElectionReasons.silence(code, StatusFeatures.ALL));
  }

  @Test
  void everyExclusionOfANodeIsExplained() {
    Function<String, Reason> explain = ElectionReasons::exclusion;
    assertExplained(Stream.of(Exclusion.values()).map(Exclusion::name), explain);
    assertExplained(Stream.of(NodeExclusion.values()).map(NodeExclusion::name), explain);
    assertExplained(Stream.of(Absence.values()).map(Absence::word), explain);
  }

  @Test
  void everyPlacementWordIsExplained() throws IOException {
    String core = "speaker-core/src/main/java/dev/starling/core/";
    for (String file :
        List.of("pipeline/explain/RankingReasons.java", "ownership/placement/Standings.java")) {
      assertExplained(literals(core + file, "\"([A-Z_]{4,})\""), ElectionReasons::exclusion);
    }
  }

  @Test
  void everyReasonOfAServiceIsExplained() {
    assertExplained(
        Stream.of(WithheldReason.values()).map(WithheldReason::word), KubernetesReasons::service);
    assertExplained(
        Stream.of("tooManyInterfaces", "ipOfLink", "ipOfGateway"), KubernetesReasons::service);
  }

  @Test
  void everyFindingOfTheAllocatorIsExplained() {
    assertExplained(
        Stream.of(AssignmentFinding.Cause.values()).map(AssignmentFinding.Cause::word),
        KubernetesReasons::finding);
  }

  @Test
  void everyReasonOfARouteIsExplained() throws IOException {
    for (String file :
        List.of(
            "speaker-core/src/main/java/dev/starling/core/announce/bgp/RouteSelection.java",
            "l2-speaker/src/main/java/dev/starling/speaker/announce/bgp/observe/Reasons.java")) {
      assertExplained(literals(file, "\"([a-z][a-zA-Z]+)\""), RouteReasons::withheld);
    }
  }

  @Test
  void aCodeOfANewerReleaseIsNamed() {
    assertThat(RouteReasons.withheld("later").clause()).isEqualTo("the reason is later");
  }

  /** These codes are string literals, so only the source lists them all. */
  private static Stream<String> literals(String file, String pattern) throws IOException {
    String source = Files.readString(Path.of("..", file));
    return Pattern.compile(pattern).matcher(source).results().map(match -> match.group(1));
  }
}
