package dev.starling.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.placement.ServiceHealth;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckVerdictTest {
  /** Results: p passed, t timed out, r refused. States: + passing, - failing. */
  @ParameterizedTest
  @CsvSource({
    "5, 3, 1, p, +",
    "2, 3, 1, t, -",
    "2, 3, 1, pr, +-",
    "2, 3, 1, pttpttt, ++++++-",
    "2, 3, 1, rprpp, ----+",
    "2, 3, 3, prtr, +++-",
    "1, 1, 1, ptp, +-+"
  })
  void consecutiveResultsChangeTheState(
      int rise, int fall, int fallWhenDown, String results, String states) {
    CheckVerdict verdict = CheckVerdict.UNTESTED;
    StringBuilder seen = new StringBuilder();
    for (int i = 0; i < results.length(); i++) {
      CheckResult result =
          switch (results.charAt(i)) {
            case 'p' -> CheckResult.PASSED;
            case 't' -> CheckResult.failed("timeout");
            default -> CheckResult.down("refused");
          };
      verdict = verdict.after(result, new Thresholds(rise, fall, fallWhenDown));
      seen.append(verdict.state() == CheckVerdict.State.PASSING ? '+' : '-');
    }
    assertThat(seen).hasToString(states);
  }

  @ParameterizedTest
  @CsvSource({
    "PASSING, UNTESTED, , ",
    "FAILING, UNTESTED, , ",
    "UNTESTED, FAILING, , EXCLUDED",
    "PASSING, PASSING, EXCLUDED, HEALTHY",
    "UNTESTED, UNTESTED, HEALTHY, HEALTHY",
    "PASSING, UNTESTED, EXCLUDED, EXCLUDED",
    "UNTESTED, PASSING, EXCLUDED, DEMOTED",
    "FAILING, UNTESTED, HEALTHY, DEMOTED"
  })
  void anUntestedCheckChangesNoHealth(
      CheckVerdict.State demoting,
      CheckVerdict.State excluding,
      @Nullable ServiceHealth before,
      @Nullable ServiceHealth after) {
    HealthRange range =
        HealthRange.HEALTHY
            .with(demoting, Penalty.of(ServiceHealth.DEMOTED, 1))
            .with(excluding, Penalty.of(ServiceHealth.EXCLUDED, 1));
    assertThat(range.resolve(before == null ? null : Penalty.of(before, 1)))
        .isEqualTo(after == null ? null : Penalty.of(after, 1));
  }

  @ParameterizedTest
  @CsvSource({"15, 60, 75", "200, 200, 255", "255, 1, 255"})
  void weightsAddUpButNeverExclude(int one, int other, int sum) {
    Penalty both = new Penalty(one).plus(new Penalty(other));
    assertThat(both.weight()).isEqualTo(sum);
    assertThat(both.health()).isEqualTo(ServiceHealth.DEMOTED);
  }
}
