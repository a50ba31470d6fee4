package dev.starling.speaker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * All features of hosts in one simulation, from real settings files to the verdict. {@link
 * MixedHistory} has the operations, and {@link MixedInvariants} the promises.
 */
class MixedSimTest {
  @Test
  void thereIsOnePrimaryWhateverTheOperatorDoes() {
    assertThat(Histories.firstFailure(Math.max(4, Histories.COUNT / 10), MixedHistory::run))
        .isEmpty();
  }
}
