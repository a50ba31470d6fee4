package dev.starling.speaker.report.assignment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import dev.starling.ipam.AllocatorStatus;
import dev.starling.ipam.Role;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UnadvertisedServicesTest {
  private @Nullable AllocatorStatus status = AllocatorSamples.idle(Role.LEADER, "");
  private List<String> services = List.of("shop/web");
  private long nanos;
  private final UnadvertisedServices problems =
      new UnadvertisedServices(() -> status, () -> services, () -> nanos);

  @Test
  void eachServiceIsNamedAfterItsOwnTenSeconds() {
    assertThat(problems.get()).isEmpty();
    nanos += AssignmentProblems.DELAY.toNanos() - 1;
    services = List.of("shop/db", "shop/web");
    assertThat(problems.get()).isEmpty();
    nanos++;
    Problem problem = problems.get().getFirst();
    assertThat(problem.cause()).isEqualTo("service_unadvertised");
    assertThat(problem.message())
        .isEqualTo("No advertisement selects Service shop/web, so no node announces its IP.");
    assertThat(problem.remedy()).contains("L2Advertisement", "ipAddressPools");

    services = List.of();
    assertThat(problems.get()).isEmpty();
    assertThat(problems.isQuiet()).isTrue();
    services = List.of("shop/web");
    assertThat(problems.isQuiet()).isFalse();
    assertThat(problems.get()).isEmpty();
  }

  @Test
  void aThousandServicesMakeOneShortProblem() {
    services = IntStream.range(0, 1_000).mapToObj(i -> "a/s" + i).toList();

    assertThat(lasting())
        .singleElement()
        .extracting(Problem::message)
        .asString()
        .contains("Services a/s0, a/s1, a/s2, a/s3, a/s4 and 995 more,");
  }

  @Test
  void onlyTheLeaderOfTheAllocatorsReports() {
    status = null;
    assertThat(lasting()).isEmpty();
    status = AllocatorSamples.idle(Role.STANDBY, "");
    assertThat(lasting()).isEmpty();
  }

  private List<Problem> lasting() {
    assertThat(problems.get()).isEmpty();
    nanos += AssignmentProblems.DELAY.toNanos();
    return problems.get();
  }
}
