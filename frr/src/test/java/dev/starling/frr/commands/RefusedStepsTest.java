package dev.starling.frr.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.frr.model.Routing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RefusedStepsTest {
  private static final long MILLI = 1_000_000;
  private static final Routing ROUTING =
      Samples.routing(Map.of(), 0, Samples.neighbor("10.0.0.7", false, false, null));

  private final RefusedSteps refusals = new RefusedSteps();
  private final BgpDiffer differ = new BgpDiffer(/* restartSeconds= */ 0);
  private final List<Long> attempts = new ArrayList<>();

  @Test
  void aRefusedStepIsRetriedLessAndLessOften() {
    for (long millis = 0; millis < 100_000; millis += 250) {
      refusePasswords(ROUTING, millis);
    }
    assertThat(attempts)
        .containsExactly(0L, 250L, 750L, 1750L, 3750L, 7750L, 15_750L, 31_750L, 61_750L, 91_750L);
  }

  @Test
  void aRefusalHidesThePasswordAndEndsWithItsCause() {
    refusePasswords(ROUTING, 0);
    assertThat(refusals.messages())
        .containsExactly("router bgp 65001: neighbor 10.0.0.7 password (hidden): refused");
    refusePasswords(Samples.routing(Map.of(), 0, Samples.A), 1);
    assertThat(refusals.messages()).isEmpty();
    assertThat(refusals.isDue(Long.MAX_VALUE / 2)).isFalse();
  }

  private void refusePasswords(Routing routing, long millis) {
    for (List<Step> steps = refusals.next(differ, routing, millis * MILLI);
        !steps.isEmpty();
        steps = refusals.next(differ, routing, millis * MILLI)) {
      for (Step step : steps) {
        assertThat(step.toString()).doesNotContain(Samples.SECRET);
        List<String> secret = step.commands().stream().filter(Step::isSecret).toList();
        if (secret.isEmpty()) {
          step.commit().run();
        } else {
          attempts.add(millis);
          refusals.add(step, secret.getFirst(), "% Unknown: " + secret, millis * MILLI);
        }
      }
    }
  }
}
