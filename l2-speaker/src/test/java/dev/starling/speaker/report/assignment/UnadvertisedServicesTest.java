package dev.starling.speaker.report.assignment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import dev.starling.ipam.AllocatorRole;
import dev.starling.ipam.AllocatorStatus;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UnadvertisedServicesTest {
  private @Nullable AllocatorStatus status = AllocatorSamples.idle(AllocatorRole.LEADER, "");
  private List<String> services = List.of("shop/web");
  private final Map<String, String> details = new HashMap<>();
  private long nanos;
  private final UnadvertisedServices problems =
      new UnadvertisedServices(() -> status, this::withDetails, () -> nanos);

  private Map<String, String> withDetails() {
    Map<String, String> all = new LinkedHashMap<>();
    services.forEach(name -> all.put(name, details.getOrDefault(name, "none applies")));
    return all;
  }

  @Test
  void theServicesOfAWithdrawnPoolHaveAProblemThatNamesTheAnnotation() {
    services = List.of("shop/db", "shop/web");
    details.put("shop/db", "pool lan has the annotation starling.dev/withdraw=layer2");

    List<Problem> found = lasting();

    assertThat(found).extracting(Problem::cause).containsOnly("service_unadvertised");
    assertThat(found)
        .extracting(Problem::message)
        .containsExactly(
            "No advertisement selects Service shop/web, so no node announces its IP.",
            "No node announces Service shop/db, because pool lan has the annotation"
                + " starling.dev/withdraw=layer2 and no advertisement for it.");
    assertThat(found.getLast().remedy()).contains("remove the annotation starling.dev/withdraw");
  }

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
    status = AllocatorSamples.idle(AllocatorRole.STANDBY, "");
    assertThat(lasting()).isEmpty();
  }

  private List<Problem> lasting() {
    assertThat(problems.get()).isEmpty();
    nanos += AssignmentProblems.DELAY.toNanos();
    return problems.get();
  }
}
