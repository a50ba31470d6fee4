package dev.starling.core.ownership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.step.StepEffects;
import java.util.List;
import org.junit.jupiter.api.Test;

class RerunGuardTest {
  private static final Effect.RunChecks QUICK = new Effect.RunChecks(1, "db", 2, 0, true);
  private static final Effect.RunChecks THOROUGH = new Effect.RunChecks(1, "db", 2, 0, false);

  private final RerunGuard guard = new RerunGuard();

  @Test
  void anUndisturbedRunCounts() {
    assertThat(send(0)).containsExactly(QUICK);
    assertThat(guard.finish(1)).isTrue();
    assertThat(repeats()).isEmpty();
  }

  @Test
  void aRunThatOverlapsAnOutageIsRepeatedAfterIt() {
    send(0);
    guard.follow(true, 1);
    assertThat(guard.finish(1)).isFalse();
    assertThat(repeats()).isEmpty();

    guard.follow(false, 2);
    assertThat(repeats()).containsExactly(THOROUGH);
    assertThat(repeats()).isEmpty();
    assertThat(guard.finish(1)).isTrue();
  }

  @Test
  void runsAreThoroughForAWhileAfterAnOutage() {
    guard.follow(true, 0);
    guard.follow(false, 1);
    assertThat(send(RerunGuard.AFTERMATH_NANOS)).containsExactly(THOROUGH);
    assertThat(send(RerunGuard.AFTERMATH_NANOS + 1)).containsExactly(QUICK);
  }

  @Test
  void theFourthDisturbedRunCounts() {
    send(0);
    for (int run = 1; run <= 4; run++) {
      guard.follow(true, run);
      guard.follow(false, run);
      assertThat(guard.finish(1)).isEqualTo(run == 4);
      assertThat(repeats()).hasSize(run == 4 ? 0 : 1);
    }
  }

  private List<Effect> send(long nowNanos) {
    var out = new StepEffects();
    guard.send(QUICK, nowNanos, out);
    return out.all();
  }

  private List<Effect> repeats() {
    var out = new StepEffects();
    guard.repeatDue(out);
    return out.all();
  }
}
