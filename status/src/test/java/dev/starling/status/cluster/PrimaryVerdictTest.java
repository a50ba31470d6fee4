package dev.starling.status.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.status.cluster.ServicePrimary.Standby;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The roles and the problems that the members report for a service with a primary. */
class PrimaryVerdictTest {
  private LargeCluster cluster = new LargeCluster(3, 1);

  @ParameterizedTest
  @CsvSource({
    "PROMOTION_BLOCKED, critical",
    "PROMOTION_FAILED, critical",
    "STANDBY_UNFIT, warning",
    "TERM_NOT_STORED, warning"
  })
  void aPeersProblemSetsTheLevelAlthoughTheIpIsAnnounced(ProblemCode code, String level) {
    reports("n2", code.of("It is so.", "Repair it."));

    assertThat(cluster.cluster().verdict().level()).isEqualTo(level);
  }

  @Test
  void aCriticalSummaryNamesItsReasonAlthoughTheIpIsAnnounced() {
    reports("n2", ProblemCode.PROMOTION_FAILED.of("onClaim of db has failed.", "Repair it."));

    assertThat(cluster.cluster().verdict().summary())
        .startsWith("n2: onClaim of db has failed. The service IP is announced");
  }

  @Test
  void aBlockThatNamesTheAbsentPrimaryComesBeforeItsAbsence() {
    cluster = new LargeCluster(2, 3, 1);
    reports("n2", ProblemCode.PROMOTION_BLOCKED.about("n3", "n3 may still serve.", "Stop it."));
    Verdict verdict = cluster.cluster().verdict();

    assertThat(verdict.level()).isEqualTo("critical");
    assertThat(verdict.findings())
        .extracting(Verdict.Finding::cause)
        .containsExactly("promotion_blocked", "node_down");
  }

  @Test
  void theRolesAreJoinedWithoutAMemberThatReportsNone() {
    reports("n1", new PrimaryStatus("db", "standby", 3, "n1", "it lags", List.of()));
    reports("n2", new PrimaryStatus("db", "primary", 4, "n2", "", List.of()));

    assertThat(cluster.cluster().primaries())
        .containsExactly(
            new ServicePrimary(
                "db", "n2", 4, List.of(new Standby("n1", "standby", false, "it lags"))));
  }

  @Test
  void ofTwoReportsThatSayPrimaryTheLaterTermCounts() {
    reports("n1", new PrimaryStatus("db", "primary", 3, "n1", "", List.of()));
    reports("n2", new PrimaryStatus("db", "primary", 4, "n2", "", List.of()));

    assertThat(cluster.cluster().primaryOf("db")).map(ServicePrimary::primary).contains("n2");
  }

  private void reports(String node, Problem problem) {
    cluster.report(node, Map.of("problems", List.of(problem)));
  }

  private void reports(String node, PrimaryStatus part) {
    cluster.report(node, Map.of("primaries", List.of(part)));
  }
}
