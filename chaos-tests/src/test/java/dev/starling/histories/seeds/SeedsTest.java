package dev.starling.histories.seeds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class SeedsTest {
  @Test
  void theSmallestShareStillHasASeed() {
    assertThat(Seeds.first(Seeds.share(Integer.MAX_VALUE))).isNotEmpty();
    assertThat(Seeds.of(1)).isNotEmpty();
  }

  @Test
  void aSimulationWithoutAHistoryFails() {
    assertThatThrownBy(() -> Seeds.first(0)).hasMessageContaining("no history");
  }
}
