package dev.starling.speaker.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WarmUpPaceTest {
  private static final long MS = 1_000_000;

  @Test
  void eachInterruptionSlowsTheWarmUpForLonger() {
    var pace = new WarmUpPace();
    assertThat(pace.pauseNanos(0, 2 * MS)).isZero();
    assertThat(pace.pauseNanos(10 * MS, 100 * MS)).isEqualTo(WarmUpPace.PAUSE_NANOS);
    assertThat(pace.pauseNanos(900 * MS, 901 * MS)).isEqualTo(WarmUpPace.PAUSE_NANOS);
    assertThat(pace.pauseNanos(1_100 * MS, 1_101 * MS)).isZero();
    assertThat(pace.pauseNanos(1_110 * MS, 1_200 * MS)).isEqualTo(WarmUpPace.PAUSE_NANOS);
    assertThat(pace.pauseNanos(5_000 * MS, 5_001 * MS)).isEqualTo(WarmUpPace.PAUSE_NANOS);
    assertThat(pace.pauseNanos(5_200 * MS, 5_201 * MS)).isZero();
  }
}
