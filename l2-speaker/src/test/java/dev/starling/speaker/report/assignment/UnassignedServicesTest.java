package dev.starling.speaker.report.assignment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import dev.starling.status.why.Suspect;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnassignedServicesTest {
  private Map<String, String> withheld =
      Map.of("shop/web", Suspect.NO_ALLOCATOR, "shop/idle", "noServableEndpoint");
  private long nanos;
  private final UnassignedServices problems = new UnassignedServices(() -> withheld, () -> nanos);

  @Test
  void aServiceThatNoAllocatorAnswersIsAProblemUntilItHasAnIp() {
    assertThat(problems.get()).isEmpty();
    assertThat(problems.isQuiet()).isFalse();

    nanos += AssignmentProblems.DELAY.toNanos();
    Problem problem = problems.get().getFirst();
    assertThat(problem.cause()).isEqualTo("service_pending");
    assertThat(problem.message()).contains("Service shop/web,").doesNotContain("idle");
    assertThat(problem.remedy()).contains("assign=true");

    withheld = Map.of("shop/web", "noServableEndpoint");
    assertThat(problems.get()).isEmpty();
    assertThat(problems.isQuiet()).isTrue();
  }
}
