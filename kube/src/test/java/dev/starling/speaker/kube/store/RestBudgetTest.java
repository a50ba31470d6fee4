package dev.starling.speaker.kube.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RestBudgetTest {
  private static final long MILLI = 1_000_000;

  @Test
  void withoutAnAllowanceEachWorkIsFollowedByTenTimesItsLengthUpToTwoSeconds() {
    var budget = new RestBudget(0);
    assertThat(budget.restMillis(0, 40 * MILLI)).isEqualTo(400);
    assertThat(budget.restMillis(400 * MILLI, 900 * MILLI)).isEqualTo(2_000);
    assertThat(budget.restMillis(2_000 * MILLI, MILLI)).isEqualTo(10);
  }

  @Test
  void aBurstNeedsNoRestButSteadyWorkDoes() {
    var budget = new RestBudget(100);
    assertThat(budget.restMillis(0, 50 * MILLI)).isZero();
    assertThat(budget.restMillis(0, 50 * MILLI)).isZero();
    assertThat(budget.restMillis(0, 50 * MILLI)).isEqualTo(500);
    assertThat(budget.restMillis(500 * MILLI, 50 * MILLI)).isEqualTo(500);
    assertThat(budget.restMillis(1_500 * MILLI, 100 * MILLI)).isZero();
  }
}
