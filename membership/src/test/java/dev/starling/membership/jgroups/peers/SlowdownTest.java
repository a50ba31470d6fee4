package dev.starling.membership.jgroups.peers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlowdownTest {
  private static final long MS = 1_000_000;

  @Test
  void latenessDoublesTheSlowdownUpToItsLimitAndTimeHalvesIt() {
    var slowdown = new Slowdown();
    slowdown.ran(5 * MS, -900 * MS);
    assertThat(slowdown.factor(-900 * MS)).isOne();
    slowdown.ran(20 * MS, -800 * MS);
    assertThat(slowdown.factor(-800 * MS)).isEqualTo(2);
    for (int i = 0; i < 10; i++) {
      slowdown.ran(20 * MS, 0);
    }
    assertThat(slowdown.factor(2_999 * MS)).isEqualTo(8);
    assertThat(slowdown.factor(3_000 * MS)).isEqualTo(4);
    assertThat(slowdown.factor(9_000 * MS)).isOne();
    assertThat(slowdown.factor(96_000 * MS)).isOne();
  }

  @Test
  void onlyALateSpeakerOfALargeClusterWaitsLongerForAnswers() {
    assertThat(Slowdown.crowdMillis(8, 5)).isZero();
    assertThat(Slowdown.crowdMillis(0, 100)).isZero();
    assertThat(Slowdown.crowdMillis(2, 25)).isEqualTo(500);
    assertThat(Slowdown.crowdMillis(50, 100)).isEqualTo(5_000);
  }

  @Test
  void onlyALargeClusterStretchesItsHellos() {
    assertThat(HelloTargets.stretch(3, 2, false, 8)).isOne();
    assertThat(HelloTargets.stretch(30, 20, true, 1)).isOne();
    assertThat(HelloTargets.stretch(30, 20, false, 1)).isEqualTo(5);
    assertThat(HelloTargets.stretch(30, 20, true, 8)).isEqualTo(8);
  }
}
