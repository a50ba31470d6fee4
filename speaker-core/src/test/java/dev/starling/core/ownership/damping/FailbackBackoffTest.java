package dev.starling.core.ownership.damping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.time.Instants;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailbackBackoffTest {
  private final FailbackBackoff backoff = new FailbackBackoff();

  /** Starts shortly before the clock wraps. */
  private long nowNanos = Long.MAX_VALUE - 3_000_000_001L;

  @Test
  void theDelayStartsAtTheSecondFailureAndDoublesUpToFiveMinutes() {
    assertThat(
            IntStream.rangeClosed(0, 9)
                .mapToLong(count -> FailbackBackoff.delayMillis(count) / 1_000))
        .containsExactly(0L, 0L, 5L, 10L, 20L, 40L, 80L, 160L, 300L, 300L);
    assertThat(FailbackBackoff.delayMillis(FailbackBackoff.FAILURES_MAX)).isEqualTo(300_000);
  }

  @Test
  void theFirstFailureIsNeverDamped() {
    backoff.fail();
    assertThat(backoff.isDamped()).isFalse();
    pass(0, true);
    assertThat(backoff.isWaiting()).isFalse();
    assertThat(backoff.failures()).isEqualTo(1);
  }

  @Test
  void theDelayMustPassWithoutABreak() {
    failTwice();
    pass(60_000, false);
    assertThat(backoff.deadlineNanos()).isEqualTo(Instants.NEVER);
    pass(4_999, true);
    pass(1, false);
    pass(4_999, true);
    assertThat(backoff.isDamped()).isTrue();
    pass(1, true);
    assertThat(backoff.isDamped()).isFalse();
  }

  @Test
  void aFailureThatLastsCountsOnce() {
    backoff.fail();
    pass(1_000, false);
    backoff.fail();
    assertThat(backoff.failures()).isEqualTo(1);
  }

  @Test
  void unfitnessThatMovedNothingBringsNoNewDelay() {
    failTwice();
    pass(5_000, true);
    pass(1_000, false);
    pass(0, true);
    assertThat(backoff.isDamped()).isFalse();
    assertThat(backoff.failures()).isEqualTo(2);
  }

  @Test
  void theFailuresAreForgottenTenMinutesAfterTheReturn() {
    failTwice();
    pass(5_000, true);
    pass(599_999, true);
    assertThat(backoff.failures()).isEqualTo(2);
    pass(1, true);
    assertThat(backoff.failures()).isZero();
    assertThat(backoff.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @Test
  void theCountHasALimit() {
    backoff.restore(FailbackBackoff.FAILURES_MAX, false, nowNanos);
    assertThat(backoff.isDamped()).isFalse();
    backoff.fail();
    assertThat(backoff.failures()).isEqualTo(FailbackBackoff.FAILURES_MAX);
    assertThat(backoff.isDamped()).isTrue();
  }

  private void failTwice() {
    backoff.fail();
    pass(1_000, true);
    backoff.fail();
  }

  private void pass(long millis, boolean fit) {
    backoff.update(fit, false, nowNanos);
    nowNanos += millis * 1_000_000;
    backoff.update(fit, false, nowNanos);
  }
}
