package dev.starling.chaos.netns;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CpuStealTest {
  private final CpuSteal before = CpuSteal.parse("cpu  100 0 100 700 0 0 0 900 0 0");

  @Test
  void stealIsHeavyFromATenthOfTheTimeSinceTheFirstReading() {
    assertThat(CpuSteal.parse("cpu  150 0 110 730 0 0 0 910 50 0").isHeavySince(before)).isTrue();
    assertThat(CpuSteal.parse("cpu  150 0 110 731 0 0 0 909 0 0").isHeavySince(before)).isFalse();
    assertThat(before.isHeavySince(before)).isFalse();
  }
}
