package dev.starling.speaker.report.assignment;

import static dev.starling.speaker.report.assignment.AllocatorSamples.finding;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.starling.core.step.problems.Problem;
import dev.starling.ipam.AllocatorRole;
import dev.starling.ipam.AllocatorStatus;
import dev.starling.ipam.model.AssignmentFinding.Cause;
import dev.starling.ipam.model.ServiceKey;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AssignmentProblemsTest {
  private @Nullable AllocatorStatus status;
  private long nanos;
  private final AssignmentProblems problems = new AssignmentProblems(() -> status, () -> nanos);

  @Test
  void aHealthyOrAbsentAllocatorHasNoProblem() {
    assertThat(lasting(null)).isEmpty();
    assertThat(lasting(AllocatorSamples.idle(AllocatorRole.LEADER, ""))).isEmpty();
    assertThat(lasting(AllocatorSamples.idle(AllocatorRole.NONE, ""))).isEmpty();
  }

  @Test
  void aWaitIsAProblemOnlyAfterTenSecondsWithoutABreak() {
    AllocatorStatus waiting =
        AllocatorSamples.idle(AllocatorRole.LEADER, "MetalLB's controller runs");
    assertThat(lasting(waiting))
        .extracting(Problem::cause, Problem::message)
        .containsExactly(
            tuple("assign_waiting", "This speaker assigns no IPs: MetalLB's controller runs."));

    status = AllocatorSamples.idle(AllocatorRole.LEADER, "");
    assertThat(problems.get()).isEmpty();
    assertThat(problems.isQuiet()).isTrue();
    status = waiting;
    assertThat(problems.isQuiet()).isFalse();
    assertThat(problems.get()).isEmpty();
    nanos += AssignmentProblems.DELAY.toNanos() - 1;
    assertThat(problems.get()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, Remove MetalLB", "false, Check the API server"})
  void theRemedyFitsTheWait(boolean metallbRuns, String remedy) {
    assertThat(
            lasting(AllocatorSamples.idle(AllocatorRole.LEADER, "any words", metallbRuns))
                .getFirst()
                .remedy())
        .startsWith(remedy);
  }

  @Test
  void eachProblemNamesItsSubject() {
    assertThat(lasting(AllocatorSamples.troubled()))
        .extracting(problem -> problem.cause() + ": " + problem.message())
        .containsExactly(
            "pool_faulty: Pool typo gives out no IP: it has no addresses.",
            "service_pending: Service shop/web is pending. Pool lan has no free IPv4 address.",
            "ip_kept: Service shop/db has an IP that the pools do not allow."
                + " The Service keeps [192.0.2.9].");
  }

  @ParameterizedTest
  @CsvSource({
    "NO_ADDRESS, true, service_pending",
    "CONFLICT, true, service_pending",
    "INVALID_REQUEST, true, service_pending",
    "INVALID_REQUEST, false, request_invalid",
    "REQUEST_FAILED, true, assign_failing",
    "CONTESTED, true, assign_contested",
    "KEPT, false, ip_kept",
    "DELETION_BLOCKED, false, ip_kept",
    "EXTERNAL_IP, false, external_ip",
    "EXTERNAL_IP_OUTSIDE_POOLS, false,",
    "FOREIGN, true,",
    "FAMILY_MISSING, false,"
  })
  void aThousandFindingsOfOneCauseMakeAtMostOneProblem(Cause cause, boolean pending, String word) {
    var findings = IntStream.range(0, 1_000).mapToObj(i -> finding("s" + i, cause, pending, "Why"));

    assertThat(lasting(AllocatorSamples.leader(findings.toList())))
        .hasSize(word == null ? 0 : 1)
        .allMatch(problem -> problem.cause().equals(word))
        .allMatch(problem -> problem.message().startsWith("Service shop/s0 (and 999 more) "));
  }

  @Test
  void theCommandThatReleasesIsInTheRemedyWholeAndWithoutAFullStop() {
    var key = new ServiceKey("shop", "db");
    String pool = "p".repeat(253);

    Problem ofPool = kept("Its pool is gone. " + key.releaseAdvice(pool));
    assertThat(ofPool.message()).endsWith("do not allow. Its pool is gone.");
    assertThat(ofPool.remedy())
        .endsWith("run 'kubectl starling release " + pool + "' instead.")
        .hasSizeLessThanOrEqualTo(400);
    assertThat(kept("It is kept. " + key.releaseAdvice()).remedy()).endsWith(key.clearCommand());
  }

  private Problem kept(String text) {
    assertThat(lasting(null)).isEmpty();
    return lasting(AllocatorSamples.leader(List.of(finding("db", Cause.KEPT, false, text))))
        .getFirst();
  }

  private List<Problem> lasting(@Nullable AllocatorStatus next) {
    status = next;
    assertThat(problems.get()).isEmpty();
    nanos += AssignmentProblems.DELAY.toNanos();
    return problems.get();
  }
}
