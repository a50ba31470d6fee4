package dev.starling.speaker.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapGrowthTest {
  private static final long MB = 1 << 20;

  private final HeapGrowth growth = new HeapGrowth(100);

  @Test
  void aHeapIsCollectedWhenItHasStoppedGrowing() {
    growth.collected(15 * MB, 100);

    assertThat(growth.sampleGrowth(17 * MB, true)).as("little").isFalse();
    assertThat(growth.sampleGrowth(19 * MB, false)).as("growing").isFalse();
    assertThat(growth.sampleGrowth(19 * MB, false)).isTrue();
  }

  @Test
  void longPausesBecomeRareUntilOneIsShort() {
    growth.collected(15 * MB, 101);
    assertThat(growth.sampleGrowth(26 * MB, true)).isFalse();
    assertThat(growth.sampleGrowth(27 * MB, true)).isTrue();

    growth.collected(15 * MB, 101);
    assertThat(growth.sampleGrowth(62 * MB, true)).isFalse();

    growth.collected(15 * MB, 100);
    assertThat(growth.sampleGrowth(18 * MB, true)).isTrue();
  }

  @Test
  void growthCountsFromWhatTheJvmsOwnCollectionHasLeft() {
    growth.collected(30 * MB, 100);

    assertThat(growth.sampleGrowth(10 * MB, true)).isFalse();
    assertThat(growth.sampleGrowth(13 * MB, true)).isTrue();
  }

  @Test
  void aPauseThatNearlyCostTheMembershipIsTheLast() {
    growth.collected(15 * MB, 151);

    assertThat(growth.sampleGrowth(2_000 * MB, true)).isFalse();
  }

  @Test
  void aBusyNodeIsTriedEverMoreRarely() {
    List<Integer> tried = new ArrayList<>();
    for (int look = 0; look < 20; look++) {
      if (growth.sampleGrowth(20 * MB, true)) {
        tried.add(look);
        growth.putOff();
      }
    }

    assertThat(tried).containsExactly(0, 2, 5, 10, 19);
  }

  @Test
  void aHeapIsNearlyFullBeforeTheJvmFindsItSoAndOnlyAfterGrowth() {
    growth.collected(18 * MB, 151);
    assertThat(growth.sampleFullness(37 * MB, 64 * MB)).isFalse();
    assertThat(growth.sampleFullness(38 * MB, 64 * MB)).isTrue();
    growth.collectedWithNotice(50 * MB);
    assertThat(growth.sampleFullness(53 * MB, 64 * MB)).isFalse();
    assertThat(growth.sampleFullness(54 * MB, 64 * MB)).isTrue();
  }
}
