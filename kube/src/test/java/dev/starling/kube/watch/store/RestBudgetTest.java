package dev.starling.kube.watch.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RestBudgetTest {
  private static long nanosOf(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Test
  void withoutAnAllowanceEachWorkIsFollowedByTenTimesItsLengthUpToTwoSeconds() {
    var budget = new RestBudget(0);
    assertThat(budget.restMillis(0, nanosOf(40))).isEqualTo(400);
    assertThat(budget.restMillis(nanosOf(400), nanosOf(900))).isEqualTo(2_000);
    assertThat(budget.restMillis(nanosOf(2_000), nanosOf(1))).isEqualTo(10);
  }

  @Test
  void aBurstNeedsNoRestButSteadyWorkDoes() {
    var budget = new RestBudget(100);
    assertThat(budget.restMillis(0, nanosOf(50))).isZero();
    assertThat(budget.restMillis(0, nanosOf(50))).isZero();
    assertThat(budget.restMillis(0, nanosOf(50))).isEqualTo(500);
    assertThat(budget.restMillis(nanosOf(500), nanosOf(50))).isEqualTo(500);
    assertThat(budget.restMillis(nanosOf(1_500), nanosOf(100))).isZero();
  }
}
